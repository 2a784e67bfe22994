// Chooses between the simple view and the lab, before the first paint. Every address that is older than the simple
// view leads to the lab, except the bare address of the site.
{
  /** @returns {"lab" | "simple"} */
  const view = () => {
    const query = new URLSearchParams(location.search);
    const isSimpleRoute = /^#\/(examples($|\?)|example\/|view\/|website$|data-centre$|database($|[/?]))/.test(location.hash);
    // The lab takes links out of the address, and marks its history entries with an array. Earlier releases used a number.
    const isMarked = Array.isArray(history.state) || typeof history.state === "number";
    const isLab = location.hash !== "" || parent !== self || isMarked || query.has("lab") || query.has("course");
    return isLab && !isSimpleRoute ? "lab" : "simple";
  };
  const { dataset } = document.documentElement;
  const isTeachersLink = ["assignment", "feedback"].some((name) => new URLSearchParams(location.search).has(name));
  // The site of one course opens with its map.
  if ("course" in dataset && parent === self) {
    const address = new URL(location.href);
    if (address.hash === "" && !address.searchParams.has("lab") && history.state === null) {
      address.hash = "#/course";
    }
    // A student who comes back without the assignment's link must still get the variants that will be graded.
    const name = `replicarium-assignment:${address.pathname.replace(/index\.html$/, "")}`;
    try {
      const key = address.searchParams.get("assignment") ?? localStorage.getItem(name) ?? "";
      localStorage.setItem(name, key);
      if (key) {
        address.searchParams.set("assignment", key);
      }
    } catch {
      // Without storage, only the link has the key.
    }
    history.replaceState(history.state, "", address);
  }
  dataset.view = view();
  // The site's own links have no parameters, and must not end an assessment.
  if (dataset.view === "lab" && parent === self) {
    const address = new URL(location.href);
    const name = `replicarium-feedback:${address.pathname.replace(/index\.html$/, "")}`;
    try {
      if (isTeachersLink) {
        sessionStorage.setItem(name, address.searchParams.get("feedback") ?? "");
      } else if (sessionStorage.getItem(name) === "assessment") {
        address.searchParams.set("feedback", "assessment");
        history.replaceState(history.state, "", address);
      }
    } catch {
      // Without storage, only the link makes an assessment.
    }
  }
  if (dataset.view === "lab") {
    const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: "./lab.css" });
    link.setAttribute("blocking", "render");
    // The lab measures its layout, so `loader.js` waits for this.
    const hasStyles = new Promise((resolve) => Object.assign(link, { onload: () => resolve(true), onerror: () => resolve(false) }));
    Object.assign(window, { replicariumHasStyles: hasStyles });
    document.head.append(link);
  }
  for (const type of ["popstate", "hashchange"]) {
    addEventListener(type, (event) => {
      if (view() !== dataset.view) {
        event.stopImmediatePropagation();
        location.reload();
      }
    });
  }
}
