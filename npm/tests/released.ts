// The types of earlier releases still hold. A failure names the types or members that changed.
import type * as Current from "replicarium";
import type * as f00cbcb from "./released/f00cbcb/types.js";
import type * as fa610d4f from "./released/fa610d4f/types.js";
import type * as r44d605f6 from "./released/44d605f6/types.js";
import type * as fda7da14 from "./released/fda7da14/types.js";
import type * as eab82651 from "./released/eab82651/types.js";
import type * as r15777d78 from "./released/15777d78/types.js";
import type * as r444882f7 from "./released/444882f7/types.js";
import type * as r410fba06 from "./released/410fba06/types.js";
import type * as r869d3d05 from "./released/869d3d05/types.js";
import type * as c4c281b3 from "./released/c4c281b3/types.js";
import type * as r3faa378b from "./released/3faa378b/types.js";

type None<Names extends never> = Names;

/** Any string in the place of a union of labels, since those may grow. */
type Widened<T> = T extends string ? string : T extends object ? { [Key in keyof T]: Widened<T[Key]> } : T;

/** The reports that lost a field, or changed the type of one. */
type ChangedReports<Pairs> = {
  [Name in keyof Pairs]: Pairs[Name] extends [infer Old, infer New] ? ([New] extends [Widened<Old>] ? never : Name) : Name;
}[keyof Pairs];

/** The labels and inputs that lost a value. Commands may grow, so they are compared one by one. */
type NarrowedValues<Pairs> = {
  [Name in keyof Pairs]: Pairs[Name] extends [infer Old, infer New]
    ? [Old] extends [Name extends "Commands" ? Partial<New> : New]
      ? never
      : Name
    : Name;
}[keyof Pairs];

/** A session among the arguments is one of today's, whichever release the caller was written for. */
type Arguments<Old extends unknown[]> = { [Index in keyof Old]: Old[Index] extends { free(): void } ? Current.Session : Old[Index] };

type Keeps<Old, New> = [Old] extends [(...old: infer OldArguments) => infer OldResult]
  ? New extends (...now: Arguments<OldArguments>) => (OldResult extends { free(): void } ? Current.Session : Widened<OldResult>)
    ? true
    : [OldResult] extends [void]
      ? New extends (...now: Arguments<OldArguments>) => void
        ? true
        : false
      : false
  : [New] extends [Old]
    ? true
    : false;

/** The functions and properties that are gone, or take less, or return less. */
type ChangedMembers<Old, New> = {
  [Name in keyof Old]: Name extends keyof New ? (Keeps<Old[Name], New[Name]> extends true ? never : Name) : Name;
}[keyof Old];

type ChangedExports<Old extends { Session: new (...old: never) => unknown }> =
  | ChangedMembers<Omit<Old, "Session" | "Cluster">, typeof Current>
  | ChangedMembers<Omit<Old["Session"], "prototype">, typeof Current.Session>
  | ChangedMembers<InstanceType<Old["Session"]>, Current.Session>
  | (ConstructorParameters<Old["Session"]> extends ConstructorParameters<typeof Current.Session> ? never : "constructor");

type ChangedCluster<Old extends new (...old: never) => unknown> =
  | ChangedMembers<InstanceType<Old>, Current.Cluster>
  | (ConstructorParameters<Old> extends ConstructorParameters<typeof Current.Cluster> ? never : "constructor");

export type Checked = [
  None<ChangedReports<f00cbcb.Reports>>,
  None<NarrowedValues<f00cbcb.Values>>,
  None<ChangedExports<f00cbcb.Module>>,
  None<ChangedReports<fa610d4f.Reports>>,
  None<NarrowedValues<fa610d4f.Values>>,
  None<ChangedExports<fa610d4f.Module>>,
  None<ChangedReports<r44d605f6.Reports>>,
  None<NarrowedValues<r44d605f6.Values>>,
  None<ChangedExports<r44d605f6.Module>>,
  None<ChangedReports<fda7da14.Reports>>,
  None<NarrowedValues<fda7da14.Values>>,
  None<ChangedExports<fda7da14.Module>>,
  None<ChangedReports<eab82651.Reports>>,
  None<NarrowedValues<eab82651.Values>>,
  None<ChangedExports<eab82651.Module>>,
  None<ChangedReports<r15777d78.Reports>>,
  None<NarrowedValues<r15777d78.Values>>,
  None<ChangedExports<r15777d78.Module>>,
  None<ChangedReports<r444882f7.Reports>>,
  None<NarrowedValues<r444882f7.Values>>,
  None<ChangedExports<r444882f7.Module>>,
  None<ChangedCluster<r444882f7.Module["Cluster"]>>,
  None<ChangedReports<r410fba06.Reports>>,
  None<NarrowedValues<r410fba06.Values>>,
  None<ChangedExports<r410fba06.Module>>,
  None<ChangedCluster<r410fba06.Module["Cluster"]>>,
  None<ChangedReports<r869d3d05.Reports>>,
  None<NarrowedValues<r869d3d05.Values>>,
  None<ChangedExports<r869d3d05.Module>>,
  None<ChangedCluster<r869d3d05.Module["Cluster"]>>,
  None<ChangedReports<c4c281b3.Reports>>,
  None<NarrowedValues<c4c281b3.Values>>,
  None<ChangedExports<c4c281b3.Module>>,
  None<ChangedCluster<c4c281b3.Module["Cluster"]>>,
  None<ChangedReports<r3faa378b.Reports>>,
  None<NarrowedValues<r3faa378b.Values>>,
  None<ChangedExports<r3faa378b.Module>>,
  None<ChangedCluster<r3faa378b.Module["Cluster"]>>,
];

// Each comparison notices a break.
export type Noticed = [
  // @ts-expect-error: a field is gone
  None<ChangedReports<{ Report: [{ a: { b: number }[] }, { a: { c: number }[] }] }>>,
  // @ts-expect-error: a label is gone
  None<NarrowedValues<{ Label: ["a" | "b", "a" | "c"] }>>,
  // @ts-expect-error: an argument is new and required
  None<ChangedMembers<{ call(a: number): void }, { call(a: number, b: number): void }>>,
  // @ts-expect-error: a property may now be missing
  None<ChangedMembers<{ name: string }, { name: string | undefined }>>,
  // @ts-expect-error: a result has another type
  None<ChangedMembers<{ call(): number }, { call(): string }>>,
  // @ts-expect-error: a cluster's method takes less
  None<ChangedCluster<new () => { advance(time: symbol): void }>>,
];
