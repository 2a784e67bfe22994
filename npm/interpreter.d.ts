// Importing this module lets the engine run protocols that are written in JavaScript. It exports nothing.
export {};
