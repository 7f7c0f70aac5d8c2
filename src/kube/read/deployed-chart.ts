import { listAt, textAt } from "../../base/units/plain-data.ts";

/** Returns the name of the chart that an object of Flux, Argo CD or k3s installs, without its repository. */
export function deployedChartOf(deployer: unknown): string | undefined {
  const written = [
    textAt(deployer, "spec", "chart", "spec", "chart"),
    textAt(deployer, "spec", "chartRef", "name"),
    textAt(deployer, "spec", "source", "chart"),
    ...listAt(deployer, "spec", "sources").map((source) => textAt(source, "chart")),
    textAt(deployer, "spec", "chart"),
  ];
  return written.find(Boolean)?.replace(/^.*\//, "");
}
