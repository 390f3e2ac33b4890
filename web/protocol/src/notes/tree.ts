// The tree of `primitives.notes.tree`, of which a wallet keeps the edge and the paths of its leaves.

import { poseidon, type Siblings } from "../proving/index.ts";

const DEPTH = 15;
const CHILDREN = 4;

/** For each level its finished nodes, in families by the number of their parent. */
export interface Tree {
  size: number;
  levels: Record<number, bigint[]>[];
}

export function emptyTree(): Tree {
  return { size: 0, levels: Array.from({ length: DEPTH }, () => ({})) };
}

export function append(tree: Tree, leaf: bigint): void {
  const place = tree.size++;
  let node = leaf;
  for (const [height, level] of tree.levels.entries()) {
    const parent = parentOf(place, height);
    const family = [...(level[parent] ?? []), node];
    level[parent] = family;
    if (family.length < CHILDREN) return;
    node = poseidon(...family);
  }
}

/** Forget the nodes that neither the leaves at these places nor future ones need. */
export function prune(tree: Tree, places: readonly number[]): void {
  tree.levels = tree.levels.map((level, height) => {
    const parents = [...places, tree.size].map((place) => parentOf(place, height));
    return Object.fromEntries(parents.map((parent) => [parent, level[parent] ?? []]));
  });
}

/** The root, and for a leaf that was kept the siblings on its way there, the lowest first. */
export function witness(tree: Tree, place = tree.size): { root: bigint; path: Siblings[] } {
  let [edge, empty] = [0n, 0n];
  const path = tree.levels.map((level, height) => {
    const family = (leaf: number) =>
      [...(level[parentOf(leaf, height)] ?? []), edge, empty, empty, empty].slice(0, CHILDREN);
    const siblings = family(place).toSpliced(parentOf(place, height - 1) % CHILDREN, 1);
    [edge, empty] = [poseidon(...family(tree.size)), poseidon(empty, empty, empty, empty)];
    return siblings as [bigint, bigint, bigint];
  });
  return { root: edge, path };
}

function parentOf(place: number, height: number): number {
  return Math.floor(place / CHILDREN ** (height + 1));
}
