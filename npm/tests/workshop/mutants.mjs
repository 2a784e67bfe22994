// Variants of a solution with one change each, to measure how many mistakes an exercise's checks catch.

const FLIPPED = { "<": "<=", "<=": "<", ">": ">=", ">=": ">", "===": "!==", "!==": "===" };

/** Returns `[{ name, source }]` in a fixed order. `parser` is Lezer's JavaScript parser. Some mutants are still correct. */
export function mutants(source, parser) {
  const nodes = descendants(parser.parse(source).topNode);
  const text = (node) => source.slice(node.from, node.to);
  const edits = [...nodes.flatMap((node) => [drops, flips, stores].flatMap((edit) => edit(node, text))), ...earlyReply(nodes, text)];
  const names = new Map();
  for (const [node, replacement, description] of edits) {
    const mutant = source.slice(0, node.from) + replacement + source.slice(node.to);
    if (mutant === source || names.has(mutant)) continue;
    const name = `line ${source.slice(0, node.from).split("\n").length}: ${description}`;
    const repeats = [...names.values()].filter((other) => other.startsWith(name)).length;
    names.set(mutant, repeats ? `${name} (${repeats + 1})` : name);
  }
  return [...names].map(([source, name]) => ({ name, source }));
}

function drops(node, text) {
  const isLastInFunction = node.parent?.name === "Block" && /Function/.test(node.parent.parent.name) && children(node.parent).at(-2).to === node.to;
  const isDroppable = ["ExpressionStatement", "IfStatement"].includes(node.name) || (node.name === "ReturnStatement" && !isLastInFunction);
  // Dropping the only statement of an `if` is the same as dropping the `if`.
  const owner = node.parent?.name === "Block" && children(node.parent).length === 3 ? node.parent.parent : node.parent;
  if (!isDroppable || isIfWithoutElse(owner)) return [];
  const statement = text(node).replace(/;$/, "");
  return [[node, "{}", `drop ${quote(node.name === "IfStatement" ? statement : statement.replace(/^([\w. ]+)\(.+\)$/s, "$1(…)"))}`]];
}

function flips(node, text) {
  const test = testOf(node);
  if (test) {
    const constants = isIfWithoutElse(node) ? ["true"] : ["true", "false"];
    const negation = [test, `!(${text(test)})`, `negate ${quote(text(test))}`];
    return [negation, ...constants.map((constant) => [test, constant, `make ${quote(text(test))} always ${constant}`])];
  }
  if (node.name !== "BinaryExpression") return [];
  const [left, operator, right] = children(node);
  if (["&&", "||"].includes(text(operator))) {
    return [[left, right], [right, left]].map(([dropped, kept]) => [node, text(kept), `drop the operand ${quote(text(dropped))}`]);
  }
  const flipped = FLIPPED[text(operator)];
  // Flipping an equality that is a whole test is the same as negating the test.
  const isWholeTest = [node.parent, node.parent.parent].map(testOf).some((one) => one?.from === node.from && one.to === node.to);
  if (!flipped || (isWholeTest && flipped.endsWith("=="))) return [];
  return [[operator, flipped, `use ${flipped} in ${quote(text(node))}`]];
}

function stores(node, text) {
  if (node.name !== "CallExpression" || text(node.firstChild) !== "node.store") return [];
  const [key, , tag] = children(node.getChild("ArgList")).filter((child) => !["(", ",", ")"].includes(child.name));
  // A real tag is a copy, which later changes to the state don't reach.
  const synced = `onSynced(state, structuredClone(${tag ? text(tag) : "null"}), node)`;
  return [
    [node, `void (${text(node)}, ${synced})`, 'call onSynced right after "node.store(…)"'],
    [node, synced, 'call onSynced instead of "node.store(…)"'],
    [key, '"junk"', `store under a junk key instead of ${quote(text(key))}`],
  ];
}

/** Acknowledges a write at the first statement of `onRequest` after which its block can no longer refuse it. */
function earlyReply(nodes, text) {
  const handler = nodes.find((node) => node.name === "FunctionDeclaration" && text(node.getChild("VariableDefinition")) === "onRequest");
  const statements = handler ? descendants(handler).filter((node) => node.parent.name === "Block" && node.type.is("Statement")) : [];
  const first = statements.find((node) => !text({ from: node.from, to: node.parent.to }).includes(".refuse("));
  // `arguments` works however the parameters are named or destructured.
  const reply = 'if (arguments[1].type === "write") arguments[2].reply(arguments[1].id);';
  return first ? [[first, `${reply} ${text(first)}`, "acknowledge a write at once"]] : [];
}

function testOf(node) {
  if (node?.name === "IfStatement") return children(node.getChild("ParenthesizedExpression"))[1];
  return node?.name === "ConditionalExpression" ? node.firstChild : undefined;
}

function children(node) {
  const all = [];
  for (let child = node.firstChild; child; child = child.nextSibling) all.push(child);
  return all.filter((child) => !child.name.endsWith("Comment"));
}

const descendants = (node) => children(node).flatMap((child) => [child, ...descendants(child)]);
const isIfWithoutElse = (node) => node?.name === "IfStatement" && !node.getChild("else");
const quote = (code) => `"${code.replace(/\s+/g, " ").replace(/^(.{60}).+/, "$1…")}"`;
