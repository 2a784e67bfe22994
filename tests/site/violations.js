// Runs axe-core on the lab and lists its findings.
//
// Which control is half behind a sticky footer depends on the font and the scroll position, so the size of such
// a control is judged after scrolling to it.
window.findViolations = async () => {
  const footers = [...document.querySelectorAll(".page > footer, .lesson-way")].filter((one) => getComputedStyle(one).position === "sticky");
  const isBehindFooter = (element) =>
    footers.some((footer) => !footer.contains(element) && element.getBoundingClientRect().bottom > footer.getBoundingClientRect().top);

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
