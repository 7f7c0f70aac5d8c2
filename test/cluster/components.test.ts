import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { ClusterBase } from "../../src/cluster/cluster-base.ts";
import type { Component } from "../../src/cluster/component.ts";
import { ComponentList } from "../../src/cluster/component-list.ts";
import { NetworkState } from "../../src/cluster/network/network.ts";
import { ClusterStore } from "../../src/cluster/store/store.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { clusterOf, threeCentresScenario } from "./scenarios.ts";

const compiled = threeCentresScenario("    []", { nodes: 1, replicas: 1, horizon: "2m" });

function listOf(...components: Component[]): ComponentList {
  const list = new ComponentList();
  for (const component of components) list.add(component);
  return list;
}

describe("the list of components", () => {
  it("calls components in order and skips the members that they lack", () => {
    const calls: string[] = [];
    const named = (name: string): Component => ({
      start: () => calls.push(`${name} starts`),
      failureBegan: (failure) => calls.push(`${name} sees ${failure}`),
    });
    const list = listOf(named("a"), {}, named("b"));
    list.start();
    list.failureBegan(3, []);
    expect(calls).toEqual(["a starts", "b starts", "a sees 3", "b sees 3"]);
  });

  it("rejects two handlers for one kind of event", () => {
    const component = { handlers: { descheduler: () => undefined } };
    expect(() => listOf(component, component).handlers()).toThrow(/only one component .*"descheduler"/);
  });

  it("stops the run at an event whose component is absent", () => {
    expect(() => listOf().handlers<"load-step">()["load-step"](0, 0)).toThrow(/no component .*"load-step"/);
  });

  it("appends metrics and columns in order", () => {
    const { cluster } = clusterOf(compiled);
    cluster.sim.run(compiled.model.horizonUs);
    const run = cluster.results(0);
    const reporting = (value: number): Component => ({
      metrics: () => [measurement("descheduled", "cluster", value)],
      series: () => ({
        ...run.series,
        columns: [`column-${value}`],
        rows: run.series.rows.map(() => [value]),
      }),
    });
    const { metrics, series } = listOf(reporting(1), reporting(2)).appendResults(
      run,
      compiled.model.horizonUs,
    );
    expect(metrics.slice(run.metrics.length).map(({ value }) => value)).toEqual([1, 2]);
    expect(series.columns).toEqual([...run.series.columns, "column-1", "column-2"]);
    expect(series.rows).toEqual(run.series.rows.map((row) => [...row, 1, 2]));
  });
});

describe("a cluster", () => {
  it("does not build the components that its scenario does not use", () => {
    const {
      latency,
      load,
      metricsServer,
      horizontal,
      nodeGroups,
      nodeAutoscaler,
      cronJobs,
      descheduler,
      data,
    } = clusterOf(compiled).cluster;
    const optional = [
      latency,
      load,
      metricsServer,
      horizontal,
      nodeGroups,
      nodeAutoscaler,
      cronJobs,
      descheduler,
      data,
    ];
    expect(optional.filter((component) => component !== undefined)).toEqual([]);
  });

  it.each(["api", "etcd", "observer", "webhooks", "cores"] as const)(
    "rejects a use of core.%s before it is built",
    (name) => {
      class NetworkOnly extends ClusterBase<ClusterStore> {
        declare readonly recorder: never;
        declare readonly actors: never;
        declare readonly earlyEnd: never;
        declare readonly rest: never;
        readonly network = this.provide("network", new NetworkState(this.core));

        protected createStore(): ClusterStore {
          return new ClusterStore();
        }
      }
      const policy = { name: "none", profiles: [] };
      const { core, network } = new NetworkOnly(
        compiled.model,
        policy,
        new Map(),
        new RandomStreams("test"),
        {},
      );
      expect(core.network).toBe(network);
      expect(() => core[name]).toThrow(`core.${name}`);
    },
  );
});
