import { describe, expect, it } from "vitest";
import {
  formatSubject,
  parseNamespacedName,
  parseSubject,
  qualifiedName,
} from "../../../src/base/metrics/subject.ts";

describe("a subject", () => {
  it.each([
    ["cluster", { kind: "cluster", name: "" }, ""],
    ["arrival/batch", { kind: "arrival", name: "batch" }, "batch"],
    ["deployment/shop/web", { kind: "deployment", namespace: "shop", name: "web" }, "shop/web"],
    ["service/shop/web/east", { kind: "service", namespace: "shop", name: "web/east" }, "shop/web/east"],
    ["storageclass//fast", { kind: "storageclass", namespace: "", name: "fast" }, "/fast"],
    ["job/shop/", { kind: "job", namespace: "shop", name: "" }, "shop/"],
    ["resource/nvidia.com/gpu", { kind: "resource", name: "nvidia.com/gpu" }, "nvidia.com/gpu"],
  ])("%s is parsed, and formatted as it was", (text, subject, qualified) => {
    expect(parseSubject(text)).toStrictEqual(subject);
    expect([formatSubject(subject), qualifiedName(text)]).toEqual([text, qualified]);
  });
});

it("a name without a namespace is in the namespace default", () => {
  expect(["web", "shop/web"].map(parseNamespacedName)).toEqual([
    { namespace: "default", name: "web" },
    { namespace: "shop", name: "web" },
  ]);
});
