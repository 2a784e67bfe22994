import { spawn } from "node:child_process";

/**
 * Opens an address in the default browser. Some launchers end only when the browser does, and so does this promise.
 * @param {string} url must have no character that `cmd.exe` interprets
 * @returns {Promise<boolean>} whether it worked
 */
export function openInBrowser(url) {
  const isWindows = process.platform === "win32";
  // `start` takes its first quoted argument for a window title.
  const [program, ...args] = isWindows
    ? ["cmd.exe", "/c", "start", "", url]
    : [process.platform === "darwin" ? "open" : "xdg-open", url];
  return new Promise((resolve) => {
    // Detached, so that Ctrl+C stops the server but not the browser.
    spawn(program, args, { stdio: "ignore", detached: !isWindows })
      .on("error", () => resolve(false))
      .on("exit", (code) => resolve(code === 0));
  });
}
