// What the calculator can show below its sentence.

import { element, table } from "./dom.js";

const METHOD = [
  "A file is lost when more of its disks fail than its redundancy covers, before a repair finishes. N nines mean a yearly chance of about 1 in 10 to the power of N.",
  "The chance for one file is calculated. The chance of losing any file depends on which files share disks, so it is usually sampled, with a 95 % confidence interval.",
  "Bugs, operator mistakes and attacks are left out. Replicas copy those, so you need backups however many nines you have.",
];

/** @param {import("./program.js").Answer} answer */
export function designsTable({ designs }) {
  return table("The designs in the chart", ["Design", "Storage", "Price per TB and year", "Nines, independent failures", "Nines, all failures", "Nines of availability"], designs);
}

/** @param {import("./program.js").Answer} answer */
export function downtimeTable({ downtime }) {
  return table("What a request depends on", ["Part", "Availability", "Downtime a year", "Of which failover"], downtime);
}

/**
 * @param {import("./program.js").Field[]} fields
 * @param {Record<string, string>} inputs
 */
export function sourcesView(fields, inputs) {
  const rows = fields.filter(({ source }) => source !== undefined).map((field) =>
    field.name in inputs ? [field.label, inputs[field.name], "Your input"] : [field.label, field.default, field.source ?? "An assumption"],
  );
  return [...METHOD.map((text) => element("p", {}, text)), table("Sources and assumptions", ["Input", "Value", "Source"], rows)];
}

/**
 * A figure that plays a sampled loss. Only this downloads the simulator.
 *
 * @param {Promise<string>} scenario
 * @returns {HTMLElement}
 */
export function lossView(scenario) {
  const status = element("p", { class: "status", role: "status" }, "Loading the simulator…");
  Promise.all([scenario, import("../figure/figure.js")]).then(
    ([text]) => {
      const figure = document.createElement("replicarium-figure");
      figure.setAttribute("buttons", "steps kill play replay open");
      figure.setAttribute("autoplay", "true");
      figure.append(element("script", { type: "application/toml" }, text));
      status.replaceWith(figure);
    },
    (error) => {
      status.textContent = typeof error === "string" ? `${error}.` : "The simulator could not be loaded. Check the connection, and reload the page.";
    },
  );
  return status;
}
