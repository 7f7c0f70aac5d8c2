import { expect, it } from "vitest";
import { sortLikeGo } from "../../../src/cluster/autoscaling/rules/karpenter/unstable-sort.ts";

it("sorts lists of every length, and keeps the order of equal items in short ones", () => {
  for (let length = 0; length < 200; length++) {
    for (const step of [1, 7, 40, 210]) {
      const items = Array.from({ length }, (_, id) => ({ id, key: ((id * step) % 211) >> (length % 6) }));
      const sorted = sortLikeGo([...items], ({ key }) => key);
      const stable = items.toSorted((a, b) => a.key - b.key);
      const found = length <= 12 ? sorted : sorted.toSorted((a, b) => (a.key === b.key ? a.id - b.id : 0));
      expect(sorted.map(({ key }) => key).join(), `length ${length}, step ${step}`).toBe(
        stable.map(({ key }) => key).join(),
      );
      expect(found.map(({ id }) => id).join()).toBe(stable.map(({ id }) => id).join());
    }
  }
});
