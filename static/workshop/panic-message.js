// The message that every page shows after a panic. It is in this folder because the workshop imports it at run time.

const PANIC_STYLES = `
  :host {
    display: grid; grid-area: 1 / 1 / -1 / -1; box-sizing: border-box; height: 100%; overflow: auto; border: 1px solid #8886; border-radius: 12px;
    font: 16px/1.45 var(--font, system-ui, sans-serif); color: CanvasText; background: Canvas;
  }
  div { max-width: 28em; margin: auto; padding: 20px 24px }
  h2 { margin: 0; font-size: 20px }
  p { margin: 10px 0 }
  button { min-height: 44px; margin: 6px 10px 0 0; padding: 0 18px; border: 1px solid #888; border-radius: 8px; font: inherit; color: inherit; background: none; cursor: pointer }
  button:first-of-type { border-color: #0a66c2; color: #fff; background: #0a66c2 }`;

/**
 * @param {string} advice what the buttons do
 * @param {Record<string, () => void>} actions by the labels of their buttons
 * @returns {HTMLElement} an element that shows its children below the buttons
 */
export function panicMessage(advice, actions) {
  const title = Object.assign(document.createElement("h2"), { textContent: "Replicarium has stopped" });
  const text = Object.assign(document.createElement("p"), { textContent: `This is a bug in Replicarium. ${advice}`, role: "alert" });
  const buttons = Object.entries(actions).map(([textContent, onclick]) => Object.assign(document.createElement("button"), { textContent, onclick }));
  const content = document.createElement("div");
  content.append(title, text, ...buttons, document.createElement("slot"));
  const styles = new CSSStyleSheet();
  styles.replaceSync(PANIC_STYLES);
  const message = document.createElement("div");
  message.dataset.testid = "panic";
  const shadow = message.attachShadow({ mode: "open" });
  shadow.adoptedStyleSheets = [styles];
  shadow.append(content);
  return message;
}
