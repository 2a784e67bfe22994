// Vite 7's development server moves a package's scripts away from its Wasm files, unless the entry ends in `.jsx`.
export * from "../browser.js";
