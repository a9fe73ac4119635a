import { strict as assert } from "node:assert";
import { HostFolder } from "../../support/hostFolder";

describe("the installation of nginx", () => {
    let host: HostFolder;
    beforeEach(() => {
        host = new HostFolder();
    });
    afterEach(() => host.remove());

    const dropIns = "etc/systemd/system/nginx.service.d";

    /**
     * Returns what has happened to the distribution's service. Its package enables and starts it, and systemd skips the start if a
     * condition fails. Source: the postinst of Debian's nginx 1.22.1-9+deb12u12; systemd.unit(5), ConditionPathExists=
     * @param afterPackages a command
     * @param onRhel a command in place of the link that only dnf's package needs
     */
    function install(afterPackages = ":", onRhel = ":"): string {
        const step = host.read("scripts/steps/install-load-balancer.sh");
        const functions = step.slice(0, step.indexOf("\nreceive_file "));
        const script = `${functions}
            command() { [ -e "$2" ]; }
            systemctl() { [ "$1" = daemon-reload ] || echo "$1" >>events; }
            install_service_packages() {
              mkdir -p etc/nginx/modules-enabled; touch nginx etc/nginx/modules-enabled/50-mod-stream.conf
              echo enable >>events
              [ -e "$(sed -n 's/^ConditionPathExists=!//p' ${dropIns}/*.conf 2>/dev/null)" ] || echo start >>events
              ${afterPackages}
            }
            enable_stream_module() { ${onRhel}; }
            nginx() { cat nginx >&2; } # as 'nginx -V'
            ${step.slice(step.indexOf("follow_firewall load-balancer\n"), step.indexOf("command -v curl")).replace(/.*/, "")}`;
        host.write("events", "");
        assert.equal(host.run([], script).stderr, "");
        return host.read("events").trim().replaceAll("\n", " ");
    }

    it("does not start the distribution's web server, and leaves it disabled, but usable", () => {
        assert.equal(install(), "enable disable");
        assert.ok(!host.has(dropIns));
        assert.equal(install(), "");
    });

    it("disables it also after an interruption", () => {
        assert.equal(install("exit 1"), "enable");
        assert.equal(install(), "enable disable");
        assert.ok(!host.has(dropIns));
    });

    it("leaves the service of an nginx alone that the host had", () => {
        host.write("nginx", "configure arguments: --with-stream_ssl_module --with-stream=dynamic\n");
        assert.equal(install(), "enable start");
    });

    // Source: `nginx -V` of nginx.org's Debian package 1.21.1
    it("uses the nginx of nginx.org, whose package conflicts with the distribution's", () => {
        host.write("nginx", "configure arguments: --with-mail_ssl_module --with-stream --with-stream_realip_module\n");
        assert.equal(install(":", "echo link >>events"), "");
    });
});
