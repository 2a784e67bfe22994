// Runs axe-core on the lab and lists its findings, here and in tests/site/.
//
// Which control is half behind a phone's sticky footer depends on the font and the scroll position, so the size of such
// a control is judged after scrolling to it.
window.findViolations = async () => {
  const footer = document.querySelector(".page > footer");
  const isBehindFooter = (element) =>
    footer &&
    getComputedStyle(footer).position === "sticky" &&
    !footer.contains(element) &&
    element.getBoundingClientRect().bottom > footer.getBoundingClientRect().top;

  async function isTooSmallInView(element) {
    const top = scrollY;
    element.scrollIntoView({ block: "center" });
    const { violations } = await window.axe.run(element, { runOnly: ["target-size"] });
    scrollTo({ top });
    const { width, height } = element.getBoundingClientRect();
    return violations.length > 0 || Math.min(width, height) < 24;
  }

  const runOnly = ["wcag2a", "wcag2aa", "wcag21aa", "wcag22aa"];
  const { violations } = await window.axe.run(document, { runOnly, resultTypes: ["violations"], elementRef: true });
  const found = [];
  for (const { id, help, nodes } of violations) {
    for (const { element, target } of nodes) {
      if (id !== "target-size" || !isBehindFooter(element) || (await isTooSmallInView(element))) {
        found.push(`${id}: ${help}: ${target.join(" ")}`);
      }
    }
  }
  return found;
};
