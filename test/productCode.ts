/** What users get. A recorded result describes one commit of all of it. */
export const productCode = [
    "cli",
    "components",
    "config",
    "hosts",
    "index.ts",
    "package",
    "package-lock.json",
    ":!*.md",
];
