// A sandboxed frame without `allow-forms` neither validates nor submits a form. None of ours goes to a server, so every page
// takes those steps itself. This file is in this folder because the workshop imports it at run time.

/**
 * Submits the forms below `root` when their buttons are clicked. Enter in a field clicks its form's first button.
 *
 * @param {HTMLElement} root
 * @returns {void}
 */
export function handleForms(root) {
  root.addEventListener("click", (event) => {
    const submitter = /** @type {Element} */ (event.target).closest("button");
    const form = submitter?.type === "submit" ? submitter.form : null;
    if (!form || event.defaultPrevented) {
      return;
    }
    event.preventDefault();
    if (!form.noValidate && !form.reportValidity()) {
      return;
    }
    const isAccepted = form.dispatchEvent(new SubmitEvent("submit", { bubbles: true, cancelable: true, submitter }));
    if (isAccepted && form.method === "dialog") {
      form.closest("dialog")?.close();
    }
  });
}
