// An exercise counts only inside its learning platform's frame. That frame's address has the parameter `platform`, and
// passes it on to every link. A tab that is opened from there therefore knows that it must show no exercise.
{
  /** A search or a key in the manual leaves the parameter behind, so a tab remembers it. @returns {string | null} */
  const platformOfTab = () => {
    const named = new URLSearchParams(location.search).get("platform");
    const name = `replicarium-platform:${location.pathname.replace(/(?:(?:manual|workshop|nines)\/.*|[^/]*)$/, "")}`;
    try {
      if (named !== null && parent === self) {
        sessionStorage.setItem(name, named);
      }
      return named ?? sessionStorage.getItem(name);
    } catch {
      return named;
    }
  };
  const platform = platformOfTab();

  /** @param {Event} event */
  const markLink = (event) => {
    const link = event.composedPath().find((target) => target instanceof HTMLAnchorElement);
    const isOwnPage = link?.protocol === location.protocol && link.host === location.host && !link.hasAttribute("download");
    if (isOwnPage && !new URLSearchParams(link.search).has("platform")) {
      link.search += `${link.search ? "&" : "?"}platform=${encodeURIComponent(String(platform))}`;
    }
  };

  /** @param {Event} [event] */
  const refuseExercise = (event) => {
    const isWorkshop = /\/workshop\/(index\.html)?$/.test(location.pathname);
    if (isWorkshop || location.hash.startsWith("#/course")) {
      event?.stopImmediatePropagation();
      location.replace(`${isWorkshop ? "../" : ""}embed/outside.html`);
    }
  };

  if (platform !== null) {
    // Some links write their address only when they are pressed, so this runs after their own listeners.
    for (const type of ["pointerdown", "focusin", "click", "auxclick", "contextmenu"]) {
      addEventListener(type, markLink);
    }
    if (parent === self) {
      refuseExercise();
      addEventListener("hashchange", refuseExercise);
    }
  }
}
