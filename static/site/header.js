// Applies the visitor's theme, opens the header's menus, and marks the link of the current page. A page in a frame has no header.
import "./platform-links.js";
{
  document.documentElement.toggleAttribute("data-embedded", parent !== self);
  try {
    const theme = localStorage.getItem("replicarium-theme");
    if (theme === "light" || theme === "dark") {
      document.documentElement.dataset.theme = theme;
    }
  } catch {
    // Without storage the system's theme applies.
  }

  /**
   * The part of the site that an address belongs to.
   *
   * @param {{ pathname: string, search: string, hash: string }} address
   * @returns {string}
   */
  const section = ({ pathname, search, hash }) => {
    const route = /^#\/(example|website|data-centre|database|course|editor|view)/.exec(hash)?.[1].replace("editor", "course");
    return pathname.replace(/(index|-2)?\.html$/, "") + (route ?? (search.includes("lab") ? "lab" : ""));
  };

  addEventListener("DOMContentLoaded", () => {
    const header = /** @type {HTMLElement} */ (document.querySelector(".site-header"));
    const links = [...header.querySelectorAll("a")];
    const { view } = document.documentElement.dataset;
    const opened = () => /** @type {HTMLElement | null} */ (header.querySelector("[aria-expanded=true]"));
    const close = () => opened()?.setAttribute("aria-expanded", "false");
    // The main page has two addresses, and a link to the other one would load it again.
    for (const link of view ? links.filter((link) => link.pathname === links[0].pathname) : []) {
      link.pathname = location.pathname;
      if (view === "lab" && link.hash === "#/course") {
        link.search = location.search;
      }
    }
    const mark = () => {
      const here = section({ ...location, search: view === "lab" ? "lab" : "" });
      for (const link of links) {
        const folder = link.pathname.replace(/index\.html$/, "");
        const isWithin = !view && folder.endsWith("/") && link.pathname !== links[0].pathname && here.startsWith(folder);
        link.ariaCurrent = isWithin || section(link) === here ? "page" : null;
      }
    };
    mark();
    addEventListener("hashchange", mark);
    // The lab can change its address without an event, but its title then changes too.
    new MutationObserver(mark).observe(/** @type {Node} */ (document.querySelector("title")), { childList: true });
    addEventListener("pagehide", close);
    addEventListener("click", ({ target }) => {
      const button = target instanceof Element ? target.closest(".site-header [aria-expanded=false]") : null;
      close();
      button?.setAttribute("aria-expanded", "true");
    });
    header.addEventListener("focusout", ({ relatedTarget }) => {
      if (relatedTarget instanceof Node && !opened()?.parentElement?.contains(relatedTarget)) {
        close();
      }
    });
    header.addEventListener("keydown", (event) => {
      if (event.key === "Escape" && opened()) {
        event.stopPropagation();
        opened()?.focus();
        close();
      }
    });
  });
}
