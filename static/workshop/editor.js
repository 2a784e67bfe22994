// The code editor.

import { autocompletion, closeBrackets, closeBracketsKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javascript, javascriptLanguage } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";

/**
 * Completes the fields of `node` and `request`.
 *
 * @param {string} types the text of `protocol.d.ts`
 * @returns {import("@codemirror/autocomplete").CompletionSource}
 */
function completion(types) {
  return (context) => {
    const typed = context.matchBefore(/\b(node|request)\.\w*/);
    const name = typed?.text.startsWith("node") ? "Server" : "ClientRequest";
    const body = types.split(`interface ${name} {`)[1].split("\n}")[0];
    const fields = [...body.matchAll(/^ {2}(\w+)(.*?);(?: \/\/ (.*))?$/gm)];
    const options = fields.map(([, label, detail, info]) => ({ label, detail, info }));
    return typed && { from: typed.from + typed.text.indexOf(".") + 1, options, validFor: /^\w*$/ };
  };
}

export class Editor {
  #view;
  #extensions;

  /**
   * @param {Element} parent
   * @param {string} types
   * @param {{ onChange: () => void, onRun: () => void }} listeners
   */
  constructor(parent, types, { onChange, onRun }) {
    const run = { key: "Mod-Enter", run: () => (onRun(), true) };
    this.#extensions = [
      [lineNumbers(), history(), indentOnInput(), bracketMatching(), closeBrackets(), autocompletion({ icons: false })],
      [javascript(), javascriptLanguage.data.of({ autocomplete: completion(types) }), syntaxHighlighting(classHighlighter)],
      keymap.of([run, ...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, indentWithTab]),
      EditorView.contentAttributes.of({ "aria-label": "Your code. Press Escape and then Tab to leave the editor.", tabindex: "0" }),
      EditorView.updateListener.of((update) => update.docChanged && onChange()),
    ];
    this.#view = new EditorView({ parent });
  }

  /** @returns {string} */
  get text() {
    return this.#view.state.doc.toString();
  }

  /** @param {string} text an edit, which can be undone */
  set text(text) {
    this.#view.dispatch({ changes: { from: 0, to: this.#view.state.doc.length, insert: text } });
  }

  /** @param {string} text another exercise's code, which has its own history */
  open(text) {
    this.#view.setState(EditorState.create({ doc: text, extensions: this.#extensions }));
  }

  /** @returns {string} a warning if the code declares a function twice, which JavaScript allows; otherwise empty */
  duplicateWarning() {
    const { doc } = this.#view.state;
    /** @type {Map<string, number>} */
    const lines = new Map();
    for (const declaration of javascriptLanguage.parser.parse(this.text).topNode.getChildren("FunctionDeclaration")) {
      const { from, to } = declaration.getChild("VariableDefinition") ?? declaration;
      const name = doc.sliceString(from, to);
      const line = doc.lineAt(from).number;
      if (lines.has(name)) {
        return `${name} is defined on lines ${lines.get(name)} and ${line}, and only the last definition runs. Delete one of them.`;
      }
      lines.set(name, line);
    }
    return "";
  }

  /**
   * Underlines the line that an error names.
   *
   * @param {string} message
   * @param {boolean} scrolls
   */
  mark(message, scrolls) {
    const { state } = this.#view;
    const number = Number(/\bline (\d+):/.exec(message)?.[1]);
    const lines = number > 0 ? [state.doc.line(Math.min(number, state.doc.lines))] : [];
    const effects = scrolls ? lines.map(({ from }) => EditorView.scrollIntoView(from)) : [];
    this.#view.dispatch(setDiagnostics(state, lines.map(({ from, to }) => ({ from, to, severity: "error", message }))), { effects });
  }
}
