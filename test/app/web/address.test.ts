import { describe, expect, it } from "vitest";
import { type Address, formatAddress, HOME, parseAddress } from "../../../src/app/web/page/address.ts";

describe("the address of the web page", () => {
  it("gives the fields that an address omits their defaults", () => {
    expect(parseAddress("#scenario=link-cut&until=12m&runs=1&policy=*")).toEqual({
      address: { ...HOME, scenario: "link-cut", horizon: "12m", runs: "1", policies: ["*"] },
      errors: [],
    });
    expect(parseAddress("")).toEqual({ address: HOME, errors: [] });
  });

  it("keeps every field and every kind of change, whatever characters they contain", () => {
    const odd = "a:b,c&d=e%f+g #$ é/";
    const address: Address = {
      scenario: odd,
      files: "1x",
      file: odd,
      sites: ["city=a,b", "remote=far"],
      step: "values",
      layouts: ["a.yaml", odd],
      eachFailure: false,
      search: "margins",
      finding: "single-replica:deployment/shop/cart",
      fix: true,
      variant: "0",
      policies: ["default", odd],
      horizon: "1h30m",
      runs: "3",
      changes: [
        {
          kind: "fail",
          failure: "linkDown",
          scope: "between",
          target: ["a", odd],
          atSeconds: 90,
          forSeconds: null,
          skipsLaterFailures: true,
        },
        { kind: "restore", target: odd, entry: 0, field: "timeToRepair", forSeconds: 5, atSeconds: 95 },
        { kind: "scale", workload: "StatefulSet", name: "shop/db", replicas: 0, atSeconds: 100 },
        { kind: "nodes", like: "a-web-0", count: 3, atSeconds: 130 },
        { kind: "policy", policy: "BestFit", atSeconds: 120 },
        { kind: "timer", timer: "nodeMonitorGracePeriod", seconds: 20, atSeconds: null },
        { kind: "edit", path: odd, line: 3, removed: 1, added: [] },
        { kind: "edit", path: odd, line: 3, removed: 0, added: [""] },
        { kind: "edit", path: odd, line: 3, removed: 0, added: ["$", "", odd] },
        {
          kind: "patch",
          source: "fixes",
          items: [odd],
          diff: `--- a/x\n+++ b/x\n@@ -1 +1 @@\n-a@b\n+${odd}@c`,
        },
      ],
      run: 0,
      continuesRun: true,
      seconds: 0.25,
      zoom: { from: 0, to: 700.125 },
      select: "node/a-web-0",
    };
    const { hash } = new URL(`file:///seatrial.html${formatAddress(address)}`);
    expect(parseAddress(hash)).toEqual({ address, errors: [] });
  });

  it("reports every parameter that it cannot read", () => {
    const { errors } = parseAddress(
      "#scenaro=x&t=soon&change=nodes:a:-1:5&change=constructor:1&select=%E0&zoom=9-3",
    );
    expect(errors.map((error) => /"(.*)"$/.exec(error)?.[1])).toEqual([
      "scenaro",
      "%E0",
      "nodes:a:-1:5",
      "constructor:1",
      "soon",
      "9-3",
    ]);
    expect(errors).toMatchSnapshot();
  });
});
