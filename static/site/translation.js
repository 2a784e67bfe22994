// Keeps a page working while the browser translates it.
//
// The translator replaces text nodes with `<font>` elements, but Yew keeps changing the old nodes and inserts others
// before them. So each old node goes back into its element, emptied. When Yew changes anything in that element, it gets
// its English text back, and the translator translates that again.

/** The names and contents of files, which the views mark for their direction, and code. */
const VERBATIM = ":is([dir=auto], bdi, code, kbd):not([translate])";

/**
 * An element's contents as Yew knows them.
 *
 * @typedef {object} Original
 * @property {Node[]} children
 * @property {Map<Node, string | null>} texts the text of each emptied node
 */

/** @type {WeakMap<Node, Original>} */
const originals = new WeakMap();

/** @type {(node: Node | null) => boolean} */
const isTranslation = (node) => node?.nodeName === "FONT";

/**
 * @param {Node[]} children
 * @param {{ removed: Node[], added: Node[], before: Node | null }} change
 * @returns {Node[]}
 */
function changedChildren(children, { removed, added, before }) {
  const rest = children.filter((child) => !removed.includes(child) && !added.includes(child));
  const index = rest.findIndex((child) => child === before);
  rest.splice(index < 0 ? rest.length : index, 0, ...added);
  return rest;
}

/**
 * @param {Node} parent
 * @param {MutationRecord[]} records the translator's changes
 * @returns {Node[]}
 */
function childrenBefore(parent, records) {
  /** @type {Node[]} */
  let children = [...parent.childNodes];
  for (const { addedNodes, removedNodes, nextSibling } of [...records].reverse()) {
    children = changedChildren(children, { removed: [...addedNodes], added: [...removedNodes], before: nextSibling });
  }
  return children;
}

/**
 * @param {Node} parent
 * @param {MutationRecord[]} records the translator's changes
 */
function keepOriginal(parent, records) {
  const original = originals.get(parent) ?? { children: childrenBefore(parent, records), texts: new Map() };
  originals.set(parent, original);
  for (const text of original.children.filter((child) => child instanceof Text && child.parentNode !== parent)) {
    original.texts.set(text, original.texts.get(text) ?? text.nodeValue);
    // The translator may have moved the node into its own element.
    text.parentNode?.replaceChild(text.cloneNode(), text);
    text.nodeValue = "";
    parent.appendChild(text);
  }
}

/**
 * @param {Node} parent
 * @param {Original} original
 * @param {MutationRecord[]} records the changes since the translation
 */
function restoreOriginal(parent, { children, texts }, records) {
  originals.delete(parent);
  // If the reader has asked for the original, the changes are the translator's.
  const isReverted = records.some(({ removedNodes }) => [...removedNodes].some(isTranslation));
  let wanted = children;
  for (const { target, addedNodes, removedNodes, nextSibling } of isReverted ? [] : records) {
    texts.delete(target);
    const removed = [...removedNodes].filter((node) => !isTranslation(node.parentNode));
    wanted = changedChildren(wanted, { removed, added: [...addedNodes], before: nextSibling });
  }
  texts.forEach((text, node) => (node.nodeValue = text));
  // Moving an element would take its focus, so the texts make way.
  [...parent.childNodes].filter((child) => child instanceof Text || !wanted.includes(child)).forEach((child) => child.remove());
  for (const [index, child] of wanted.entries()) {
    if (parent.childNodes[index] !== child) {
      parent.insertBefore(child, parent.childNodes[index] ?? null);
    }
  }
}

/** @param {MutationRecord[]} records */
function reconcileTranslations(records) {
  const translated = new Set(records.filter(({ addedNodes }) => [...addedNodes].some(isTranslation)).map(({ target }) => target));
  /** @type {Map<Node, MutationRecord[]>} */
  const byParent = new Map();
  for (const record of records) {
    const parent = record.type === "characterData" ? record.target.parentNode : record.target;
    if (parent && !isTranslation(parent) && (translated.has(parent) || originals.has(parent))) {
      byParent.set(parent, [...(byParent.get(parent) ?? []), record]);
    }
  }
  for (const [parent, changes] of byParent) {
    const original = originals.get(parent);
    if (original && !translated.has(parent)) {
      restoreOriginal(parent, original, changes);
    } else {
      keepOriginal(parent, changes);
    }
  }
}

/**
 * @param {Element} root an element in which only Yew draws; the shadow trees of exercises inside it are included
 * @returns {void}
 */
export function allowTranslation(root) {
  const options = { subtree: true, childList: true, characterData: true };
  const hosts = root.getElementsByClassName("lesson-stage");
  const observer = new MutationObserver((records) => {
    reconcileTranslations(records);
    // Those were this module's own changes.
    observer.takeRecords();
    if (records.some(({ addedNodes }) => addedNodes[0] instanceof Element)) {
      for (const tree of [root, ...[...hosts].flatMap((host) => host.shadowRoot ?? [])]) {
        observer.observe(tree, options);
        tree.querySelectorAll(VERBATIM).forEach((element) => element.setAttribute("translate", "no"));
      }
    }
  });
  observer.observe(root, options);
}
