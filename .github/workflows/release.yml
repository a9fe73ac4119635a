# For a tag vVERSION, publishes a release with the npm archive, its checksum and its provenance.
name: release
on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26.15.1
      - name: Compare the tag with the version
        run: |
          version=$(node --print 'require("./package.json").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has the version $version. Delete the tag, and tag a commit whose version matches."
            exit 1
          fi
      - name: Pack
        run: |
          npm pack --quiet
          archive=kubeadm-ha-${GITHUB_REF_NAME#v}.tgz
          sha256sum "$archive" >"$archive.sha256"
      - uses: actions/upload-artifact@v7
        with:
          name: archive
          path: kubeadm-ha-*.tgz*
          if-no-files-found: error

  # Only this job may write and sign, so it runs no code of the project or of its dependencies.
  publish:
    needs: [test, pack]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write # the release
      id-token: write # the certificate that signs the provenance
      attestations: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: archive
      - uses: actions/attest@v4
        id: provenance
        with:
          subject-path: kubeadm-ha-*.tgz
      - name: Publish
        run: |
          archive=kubeadm-ha-${GITHUB_REF_NAME#v}.tgz
          cp "$PROVENANCE" "$archive.sigstore.json"
          files=("$archive" "$archive.sha256" "$archive.sigstore.json")
          # The release exists if it was made on GitHub's page. Files that it already has are never replaced.
          if gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1; then
            gh release upload "$GITHUB_REF_NAME" "${files[@]}"
          else
            gh release create "$GITHUB_REF_NAME" "${files[@]}" --verify-tag --title "kubeadm-ha ${GITHUB_REF_NAME#v}" \
              --notes "Before you update, read the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
          fi
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
          PROVENANCE: ${{ steps.provenance.outputs.bundle-path }}
