// Shows a file so that it can be copied instead of downloaded. It is in this folder because the workshop imports it at run time.

const COPY_DIALOG_STYLES = `
  dialog { box-sizing: border-box; width: 36em; padding: 16px 20px; border: 1px solid #888; border-radius: 12px; font: 16px/1.4 var(--font, system-ui, sans-serif); overflow-wrap: anywhere }
  dialog::backdrop { background: #0c0f1380 }
  h2 { margin: 0; font-size: 20px }
  p { margin: 8px 0 }
  textarea, img { display: block; box-sizing: border-box; width: 100%; height: min(36vh, 240px); object-fit: contain; resize: none }
  button { min-height: 44px; margin: 12px 10px 0 0; padding: 0 18px; border: 1px solid #888; border-radius: 8px; font: inherit; color: inherit; background: none; cursor: pointer }`;
/** A text field with more than this would freeze the page. */
const COPIED_BYTES_LIMIT = 2_000_000;

/** No browser reports a blocked download, and a frame can read its sandbox only within the same origin. */
function mayBlockDownloads() {
  for (let view = /** @type {Window} */ (window); view !== view.parent; view = view.parent) {
    const frame = view.frameElement;
    if (!frame || frame.matches("[sandbox]:not([sandbox~=allow-downloads i])")) {
      return true;
    }
  }
  return false;
}

/**
 * @param {File} file
 * @returns {Promise<string | null>} null if it is binary or too long
 */
async function copyableText(file) {
  try {
    return file.size > COPIED_BYTES_LIMIT ? null : new TextDecoder("utf-8", { fatal: true }).decode(await file.arrayBuffer());
  } catch {
    return null;
  }
}

/**
 * @param {string} value
 * @param {HTMLElement} status
 * @returns {HTMLElement[]}
 */
function copyControls(value, status) {
  const field = Object.assign(document.createElement("textarea"), { value, readOnly: true, ariaLabel: "Text to copy" });
  // The focus scrolls to the caret, which would be at the end.
  field.setSelectionRange(0, 0);
  const onclick = () => {
    field.select();
    // Unlike `navigator.clipboard`, this needs neither HTTPS nor a permission of the frame.
    status.textContent = document.execCommand("copy") ? "Copied." : "It is selected. Copy it from the field.";
  };
  return [field, Object.assign(document.createElement("button"), { textContent: "Copy", onclick })];
}

/**
 * @param {File} file
 * @param {HTMLElement} status
 * @returns {Promise<{ advice: string, content: HTMLElement[] }>}
 */
async function copyableForm(file, status) {
  const text = await copyableText(file);
  if (text !== null) {
    return { advice: `Copy this text, and paste it into a file named ${file.name}.`, content: copyControls(text, status) };
  }
  if (/\.(png|jpe?g|gif|webp)$/i.test(file.name)) {
    const picture = Object.assign(document.createElement("img"), { src: URL.createObjectURL(file), alt: file.name });
    return { advice: "Right-click or long-press the picture to copy it.", content: [picture] };
  }
  const advice = "This file can't be copied as text. Open this address in a new tab, and create the file there.";
  return { advice, content: copyControls(location.href, status) };
}

/**
 * @param {File} file
 * @param {string} [reason]
 * @returns {Promise<void>}
 */
export async function showCopyDialog(file, reason = "") {
  const status = Object.assign(document.createElement("span"), { role: "status" });
  const { advice, content } = await copyableForm(file, status);
  const dialog = Object.assign(document.createElement("dialog"), { ariaLabel: file.name });
  dialog.dataset.testid = "copy-dialog";
  dialog.setAttribute("aria-describedby", "advice");
  dialog.append(
    Object.assign(document.createElement("h2"), { textContent: file.name, translate: false }),
    Object.assign(document.createElement("p"), { id: "advice", textContent: `${reason} ${advice}` }),
    ...content,
    Object.assign(document.createElement("button"), { textContent: "Close", onclick: () => dialog.close() }),
    status,
  );
  const styles = new CSSStyleSheet();
  styles.replaceSync(COPY_DIALOG_STYLES);
  const host = document.createElement("div");
  const shadow = host.attachShadow({ mode: "open" });
  shadow.adoptedStyleSheets = [styles];
  shadow.append(dialog);
  // The page's shortcuts must not take the dialog's keys.
  dialog.addEventListener("keydown", (event) => event.stopPropagation());
  dialog.addEventListener("close", () => {
    dialog.querySelectorAll("img").forEach(({ src }) => URL.revokeObjectURL(src));
    host.remove();
  });
  document.body.append(host);
  dialog.showModal();
  // The dialog is centred in its frame, which may be taller than the window.
  dialog.scrollIntoView({ block: "nearest" });
}

/** @param {File} file whose download has just been started */
export function offerCopyIfBlocked(file) {
  if (mayBlockDownloads()) {
    void showCopyDialog(file, "No download? The page around this one may block downloads.");
  }
}

/** @param {Event} event */
function onProgramFile(event) {
  const show = event.type === "replicarium-copy" ? showCopyDialog : offerCopyIfBlocked;
  void show(/** @type {CustomEvent<File>} */ (event).detail);
}

/** Handles the events of `crates/stage/src/export/delivery.rs`. */
export function listenForFiles() {
  addEventListener("replicarium-copy", onProgramFile);
  addEventListener("replicarium-download", onProgramFile);
}
