import { describe, expect, it } from "vitest";
import {
  clusterEndpoints,
  localEndpoints,
  readyEndpoints,
} from "../../../src/cluster/traffic/rules/endpoint-choice.ts";
import { needsNewHints, zoneHints } from "../../../src/cluster/traffic/rules/topology-hints.ts";

/** Pod 123 is pod 3 on node 12 in centre 1. */
const placement = {
  nodeOf: (pod: number) => Math.floor(pod / 10),
  centreOf: (pod: number) => Math.floor(pod / 100),
};
const PLAIN = { externalLocal: false, internalLocal: false, prefersZone: false };

describe("kube-proxy's choice of endpoints", () => {
  const endpoints = { pods: [110, 120, 210], details: { terminating: [111, 130], hints: [] } };

  it("falls back on a node's own terminating pods under a Local policy", () => {
    const on = (node: number) => localEndpoints(endpoints, (pod) => placement.nodeOf(pod) === node);
    expect([on(11), on(13), on(14)]).toEqual([[110], [130], []]);
  });

  it("prefers the node, then the zone, then any pod under PreferSameNode", () => {
    const routing = { ...PLAIN, prefersZone: true, prefersNode: true } as const;
    const from = (centre: number, node: number) =>
      clusterEndpoints(endpoints, routing, { centre, node }, placement);
    expect([from(1, 12), from(1, 13), from(3, 31)]).toEqual([[120], [110, 120], [110, 120, 210]]);
  });

  it("ignores the zone if all pods are terminating", () => {
    const last = { pods: [110, 210], details: { terminating: [110, 210], hints: [] } };
    expect(readyEndpoints(last)).toEqual([]);
    expect(
      clusterEndpoints(last, { ...PLAIN, prefersZone: true }, { centre: 1, node: -1 }, placement),
    ).toEqual([110, 210]);
  });

  it("follows the hints, and not the zones in which the pods run", () => {
    const hinted = { pods: [110, 120], details: { terminating: [], hints: [2, 1] } };
    expect(
      clusterEndpoints(hinted, { ...PLAIN, autoHints: true }, { centre: 2, node: -1 }, placement),
    ).toEqual([110]);
  });
});

describe("the hints of topology-mode Auto", () => {
  it("keep evenly spread pods in their zones", () => {
    expect(zoneHints([0, 1, 2, 0, 1, 2], [8, 8, 8])).toEqual([0, 1, 2, 0, 1, 2]);
  });

  it("lend pods to a zone that has too few for its CPU", () => {
    expect(zoneHints([0, 0, 0, 1], [4, 12])).toEqual([1, 1, 0, 1]);
  });

  it("are left out with one zone, too few pods, or a pod that would be overloaded", () => {
    expect(zoneHints([0, 0], [8, 0])).toEqual([]);
    expect(zoneHints([0, 1], [8, 8, 8])).toEqual([]);
    expect(zoneHints([0, 1, 2, 0], [8, 8, 8])).toEqual([]);
  });

  it("are computed again only when a zone's share has outgrown its pods", () => {
    expect(needsNewHints([0, 0, 1, 1], [10, 9])).toBe(false);
    expect(needsNewHints([0, 0, 1, 1], [10, 5])).toBe(true);
  });
});
