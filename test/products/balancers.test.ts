/** Checks what the load balancers and proxies have in common, and that their definitions do not collide. */
import { describe, expect, it } from "vitest";
import {
  ANNOUNCERS,
  BALANCERS,
  INGRESS_CONTROLLERS,
  imagesNamed,
} from "../../src/scenario/balancers/registry.ts";
import { isProxyClass } from "../../src/scenario/evidence/ingress-controllers.ts";

describe("the balancers", () => {
  it("give each announcer its own name and rank", () => {
    expect(new Set(ANNOUNCERS.map(({ name }) => name)).size).toBe(ANNOUNCERS.length);
    expect(new Set(ANNOUNCERS.map(({ rank }) => rank)).size).toBe(ANNOUNCERS.length);
  });

  it("give each ingress controller with pods its own rank", () => {
    const ranks = INGRESS_CONTROLLERS.flatMap(({ pods }) => pods?.rank ?? []);
    expect(new Set(ranks).size).toBe(ranks.length);
  });

  it("name their classes by plain words, none of which contains another", () => {
    const words = INGRESS_CONTROLLERS.map(({ classWord }) => classWord);
    for (const word of words) {
      expect(word).toMatch(/^[a-z-]+$/);
      expect(words.filter((other) => other.includes(word))).toEqual([word]);
    }
  });

  it("have one reference product for each role", () => {
    const roles = BALANCERS.flatMap(({ reference }) => reference?.of ?? []);
    expect(roles.sort()).toEqual(["announcer", "ingress", "loadBalancer"]);
  });

  it.each([
    ["k8s.io/ingress-nginx", true],
    ["istio", true],
    ["eg", true],
    ["gateway.envoyproxy.io/gatewayclass-controller", true],
    ["alb", false],
    ["neg", false],
  ])("say whether the class %s is that of a proxy", (name, isProxy) => {
    expect(isProxyClass(name)).toBe(isProxy);
  });

  it.each([
    ["registry.example/library/first:1", true],
    ["second@sha256:0", true],
    ["first-exporter:1", false],
    ["first/other", false],
  ])("match only the whole name of the image %s", (image, matches) => {
    expect(imagesNamed([/first/, /second/]).test(image)).toBe(matches);
  });
});
