import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { deployment, PLACEMENT, ROOT, Workshop } from "./harness.js";

let workshop: Workshop;
beforeAll(() => {
  workshop = new Workshop();
});
afterAll(() => workshop.remove());

function promising(atMost: string): string {
  const promise = `metric: fullCapacity, of: deployment/default/web, atMost: ${atMost}`;
  const text = PLACEMENT.replace("metric: podsPendingAtEnd, atMost: 0", promise).replace("ideal", "full");
  return workshop.write("scenario.yaml", text);
}

describe("seatrial worst", () => {
  it("looks for failures where a time to recover is promised, and finds the same ones with workers", async () => {
    const scenario = `${ROOT}scenarios/node-failure-defaults/scenario.yaml`;
    const found = await workshop.seatrial("worst", scenario, "--workers=0");
    expect(found).toMatchObject({ code: 1, stdout: expect.stringMatching(/^1 failure breaks an objective/) });
    expect(await workshop.seatrial("worst", scenario, "--workers=2")).toEqual(found);
  });

  it("writes a study that runs where full capacity is promised", async () => {
    workshop.write("pods.yaml", deployment(3));
    const words = ["worst", promising("1s"), "--most=1", "--workers=0"];
    expect(await workshop.seatrial(...words)).toMatchObject({ code: 1 });
    expect(await workshop.seatrial("run", "results/worst.yaml", "--workers=0")).toMatchObject({ code: 0 });
  });

  it("says which promise no schedule has put to the test", async () => {
    workshop.write("pods.yaml", deployment(0));
    const words = ["worst", promising("2h"), "--tries=4", "--most=1", "--workers=0"];
    expect(await workshop.seatrial(...words)).toEqual({
      code: 0,
      stdout: expect.stringMatching(/^None of 4 schedules/),
      stderr:
        "warning: fullCapacity of deployment/default/web: not evaluated, because no run produced this metric\n",
    });
  });
});
