// `cargo xtask check` installs these packages, sets NODE_PATH, and chooses the files: see xtask/src/check/javascript/.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  js.configs.recommended,
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  // The tests in `tests/` run in Node and pass functions to a browser.
  { files: ["static/**", "docs/**", "tests/**"], languageOptions: { globals: globals.browser } },
  { ignores: ["static/**"], languageOptions: { globals: globals.nodeBuiltin } },
  { files: ["**/*.cjs"], languageOptions: { globals: globals.node } },
];
