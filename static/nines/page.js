// The page around the calculator. It keeps the inputs in the address.

void customElements.whenDefined("replicarium-nines").then(() => {
  const calculator = /** @type {import("./nines.js").ReplicariumNines} */ (document.querySelector("replicarium-nines"));
  const readAddress = () => {
    calculator.inputs = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  };
  readAddress();
  addEventListener("hashchange", readAddress);
  calculator.addEventListener("replicarium-change", () => {
    const address = new URL(location.href);
    address.hash = String(new URLSearchParams(calculator.inputs));
    history.replaceState(null, "", address);
  });

  const [link, snippet] = document.querySelectorAll("textarea");
  [link, snippet].forEach((box) => box.addEventListener("focus", () => box.select()));
  const status = /** @type {HTMLOutputElement} */ (document.querySelector("output"));
  document.querySelectorAll(".copy").forEach((button, index) => button.addEventListener("click", async () => {
    const box = [link, snippet][index];
    try {
      await navigator.clipboard.writeText(box.value);
      status.value = "Copied.";
    } catch {
      box.focus();
      status.value = "The browser refused. Copy the selected text.";
    }
  }));
  document.getElementById("share")?.addEventListener("beforetoggle", () => {
    const figure = document.createElement("replicarium-nines");
    // The address may name anything, such as an event handler, and only the form's inputs belong in a snippet.
    const inputs = Object.entries(calculator.inputs).filter(([name]) => calculator.shadowRoot?.getElementById(name));
    inputs.forEach(([name, value]) => figure.setAttribute(name.replaceAll("_", "-"), value));
    status.value = "";
    link.value = location.href;
    snippet.value = `<script type="module" src="${new URL("nines.js", location.href)}"></script>\n${figure.outerHTML}`;
  });
});
