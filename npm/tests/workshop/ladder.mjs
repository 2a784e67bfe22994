// Two solutions to each exercise of the workshop, and typical mistakes as replacements in the first.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

export const REFUSES_ALL = "function onRequest(state, request, node) { node.refuse(request.id); }";

const MISTAKES = {
  "survive-a-restart": {
    "it ignores the disk at the start": ["state.data = disk", "state.data = {}"],
    "it acknowledges before the sync": ["request.value, request);", "request.value, request); node.reply(request.id);"],
    "reads see a write before the sync": ["request.value, request);", "request.value, request); state.data[request.key] = request.value;"],
  },
  "copy-to-a-backup": {
    "it doesn't wait for the ack": ['{ type: "update", request });', '{ type: "update", request }); node.reply(request.id);'],
    "the backup keeps writes in memory": [/(type === "update"\) \{\s*).*/, "$1onSynced(state, request, node);"],
    "the backup acks before the sync": [/(type === "update"\) \{\s*.*)/, '$1 node.send(from, { type: "ack", request });'],
    "it ignores the disk at the start": ["state.data = disk", "state.data = {}"],
  },
  "survive-lost-messages": {
    "it sends only once": ["node.setTimer(50, id);", ""],
    "the backup applies every update": ["write.number > (state.numbers[write.key] ?? 0)", "true"],
    "the backup doesn't ack a duplicate": ["write.number <= state.data[write.key]?.number", "false"],
    "a restarted backup forgets the numbers": ["Object.entries(disk)", 'Object.entries(node.id === "S1" ? disk : {})'],
    "a restarted backup forgets the numbers of deletions": ["Object.entries(disk)", 'Object.entries(disk).filter(([, { value }]) => value !== null || node.id === "S1")'],
    "a restart forgets the numbers": [/state.numbers = .*/, "state.numbers = {};"],
  },
  "fail-over": {
    "it doesn't wait for the backup": ['report(state, "update", node);', 'report(state, "update", node); answer(state, state.count, node);'],
    "the backup never takes over": ["state.isPrimary = true;", ""],
    "it takes over too late": ["silence > 6", "silence > 14"],
    "S1 starts as the primary": ["isPrimary: false", 'isPrimary: node.id === "S1"'],
    "it waits for a dead backup": ["answer(state, state.count, node);", ""],
  },
  "quorum-register": {
    "a read doesn't write back": ['type === "stored"', 'type === "stored" || open.request.type === "read"'],
    "one answer is enough": ["<= node.servers.length / 2", "< 1"],
    "it waits for all servers": ["<= node.servers.length / 2", "< node.servers.length"],
    "an old value replaces a newer one": ["if (isNewer(copy, state.data[key] ?? EMPTY)) ", ""],
    "it ignores the disk at the start": ["state.data = disk", "state.data = {}"],
  },
  "elect-a-leader": {
    "it votes for a stale log": [" || isAhead(state.saved.log, message.log)", ""],
    "it votes twice in a term": ["(state.saved.votedFor ?? from) !== from || ", ""],
    "a restart forgets the vote": ["becomeFollower(state);", "becomeFollower(state); state.saved.votedFor = null;"],
    "it doesn't store the vote": ["save(state, node, from, { type: \"vote\"", "node.send(from, { type: \"vote\""],
    "one vote is enough": ["isMajority(state.votes, node)", "true"],
    "it waits for all votes": ["isMajority(state.votes, node)", "state.votes.length === 3"],
  },
};

export const LADDER = Object.entries(MISTAKES).map(([id, changes]) => {
  const solutions = [id, `${id}-2`].map((name) => readFileSync(new URL(`${name}.txt`, import.meta.url), "utf8"));
  const [solution] = solutions;
  const mistakes = Object.entries(changes).map(([name, [old, replacement]]) => [name, solution.replace(old, replacement)]);
  mistakes.forEach(([name, source]) => assert.notEqual(source, solution, name));
  return { id, solution, solutions, mistakes };
});
