// The types in a CommonJS module.
import replicarium = require("replicarium");
import interpreter = require("replicarium/interpreter");

export const all = [new replicarium.Cluster(3).servers(), interpreter, import("replicarium/interpreter")];
