/**
 * Tests which Service an Ingress or HTTPRoute sends a request to, and the status returned if there is none.
 */

import { describe, expect, it } from "vitest";
import {
  backendFractions,
  type HttpRequest,
  type RoutedFraction,
  ruleFor,
} from "../../../src/cluster/traffic/rules/routes.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";

const SERVICES = ["web", "cart", "old", "new"]
  .map(
    (name) =>
      `kind: Service\nmetadata: { name: ${name} }\nspec: { ports: [{ name: http, port: 80, targetPort: 8080 }] }`,
  )
  .join("\n---\n");

function objectsOf(text: string) {
  const problems = new Problems();
  const objects = readManifests(readYaml(`${text}\n---\n${SERVICES}\n`, "routes.yaml", problems), problems, {
    products: KNOWN_PRODUCTS,
  });
  expect(problems.hasErrors).toBe(false);
  return { objects, warnings: problems.list().map(({ message }) => message) };
}

/**
 * Routes each request, given as "host path", and describes where it goes. A backend appears as its Service
 * name ("web"), preceded by its percentage if the traffic is split ("30 % web") and by the HTTP status if the
 * proxy rejects the request ("503 web"). The result is "404" if no rule matches.
 */
function backendsFor(text: string, requests: readonly string[], more: Partial<HttpRequest> = {}): string[] {
  const { objects } = objectsOf(text);
  const routes = objects.flatMap((one) => (one.kind === "Ingress" || one.kind === "HTTPRoute" ? [one] : []));
  const serviceNamed = (name: string) =>
    objects.flatMap((one) =>
      one.kind === "Service" && `${one.metadata.namespace}/${one.metadata.name}` === name ? [one] : [],
    )[0];
  const describeBackend = ({ backend, fraction, refusal }: RoutedFraction): string =>
    `${fraction === 1 ? "" : `${100 * fraction} % `}${refusal === undefined ? "" : `${refusal.status} `}${backend.service.split("/")[1]}`;
  return requests.map((one) => {
    const [host = "", path = ""] = one.split(" ");
    const matched = ruleFor(routes, { host, path, ...more });
    return matched === undefined
      ? "404"
      : backendFractions(matched, serviceNamed).map(describeBackend).join(", ");
  });
}

const backend = (name: string, port = "number: 80") =>
  `backend: { service: { name: ${name}, port: { ${port} } } }`;
const ingress = (name: string, host: string, paths: string) =>
  `kind: Ingress\nmetadata: { name: ${name} }\nspec: { rules: [{ ${host}http: { paths: [${paths}] } }] }`;

describe("an Ingress", () => {
  const SHOP = ingress(
    "shop",
    "host: shop.example, ",
    `{ path: /, pathType: Prefix, ${backend("web")} },
     { path: /cart, pathType: Prefix, ${backend("cart")} },
     { path: /cart/old, pathType: Exact, ${backend("old")} },
     { path: /new, pathType: ImplementationSpecific, ${backend("new")} }`,
  );

  it("prefers an exact path, then the longest prefix of whole path segments", () => {
    const requests = ["/", "/cart", "/cart/7", "/cartoon", "/cart/old", "/cart/old/1", "/newest"];
    expect(
      backendsFor(
        SHOP,
        requests.map((path) => `shop.example ${path}`),
      ),
    ).toEqual(["web", "cart", "cart", "web", "old", "cart", "new"]);
  });

  it("uses only the rules of the most specific host, and returns 404 if none of them matches", () => {
    const hosts = [
      ingress("any", "", `{ path: /, pathType: ImplementationSpecific, ${backend("old")} }`),
      ingress(
        "wild",
        'host: "*.shop.example", ',
        `{ path: /, pathType: ImplementationSpecific, ${backend("new")} }`,
      ),
      ingress("own", "host: api.shop.example, ", `{ path: /v1, pathType: Prefix, ${backend("cart")} }`),
    ].join("\n---\n");
    expect(
      backendsFor(hosts, [
        "x.example /",
        "a.shop.example /",
        "api.shop.example /v1/x",
        "api.shop.example /v2",
      ]),
    ).toEqual(["old", "new", "cart", "404"]);
  });

  it("accepts a port by number, target port or name, and returns 503 for a missing Service or port", () => {
    const paths = ["number: 80", "number: 8080", "name: http", "number: 81", "name: admin"]
      .map((port, index) => `{ path: /${index}, pathType: Prefix, ${backend("web", port)} }`)
      .concat(`{ path: /gone, pathType: Prefix, ${backend("gone")} }`);
    const text = ingress("ports", "", paths.join(", "));
    expect(backendsFor(text, ["x /0", "x /1", "x /2", "x /3", "x /4", "x /gone"])).toEqual([
      "web",
      "web",
      "web",
      "503 web",
      "503 web",
      "503 gone",
    ]);
  });

  it("uses its default backend for unmatched paths on its hosts", () => {
    const text = ingress("d", "host: a.example, ", `{ path: /x, pathType: Prefix, ${backend("web")} }`);
    const withDefault = text.replace(
      "spec: {",
      "spec: { defaultBackend: { service: { name: old, port: { number: 80 } } },",
    );
    expect(backendsFor(withDefault, ["a.example /x", "a.example /y", "b.example /x"])).toEqual([
      "web",
      "old",
      "404",
    ]);
  });
});

describe("an HTTPRoute", () => {
  const route = (rules: string, hosts = "shop.example") =>
    `kind: HTTPRoute\nmetadata: { name: shop }\nspec: { hostnames: [${hosts}], rules: [${rules}] }`;

  it("splits requests by weight, and returns 500 for the fraction of a missing Service or port", () => {
    const text = route(
      `{ backendRefs: [{ name: old, port: 80, weight: 7 }, { name: gone, port: 80, weight: 1 }, { name: new, port: 8080, weight: 2 }] }`,
    );
    expect(backendsFor(text, ["shop.example /", "other.example /"])).toEqual([
      "70 % old, 10 % 500 gone, 20 % 500 new",
      "404",
    ]);
  });

  it("matches on method, headers and query without affecting other requests", () => {
    const text = route(
      `{ matches: [{ headers: [{ name: Canary, value: "1" }] }], backendRefs: [{ name: new, port: 80 }] },
       { matches: [{ method: POST, headers: [{ name: canary, value: "[0-9]", type: RegularExpression }] }], backendRefs: [{ name: cart, port: 80 }] },
       { matches: [{ queryParams: [{ name: v, value: old }] }], backendRefs: [{ name: old, port: 80 }] },
       { backendRefs: [{ name: web, port: 80 }] }`,
    );
    const requests = (more: Partial<HttpRequest>) => backendsFor(text, ["shop.example /"], more)[0];
    expect(requests({})).toBe("web");
    expect(requests({ headers: { CANARY: "1" } })).toBe("new");
    expect(requests({ headers: { canary: "12" } })).toBe("web");
    // If several rules match, a method match takes precedence over a header match, and a header match over a
    // query parameter match.
    expect(requests({ headers: { canary: "1" }, method: "POST" })).toBe("cart");
    expect(requests({ headers: { canary: "1" }, query: { v: "old" } })).toBe("new");
    expect(requests({ query: { v: "old" } })).toBe("old");
  });

  it("matches a regular expression against the whole path, after exact paths and before prefixes", () => {
    const rule = (type: string, path: string, name: string) =>
      `{ matches: [{ path: { type: ${type}, value: "${path}" } }], backendRefs: [{ name: ${name}, port: 80 }] }`;
    const text = route(
      [
        rule("PathPrefix", "/items/of/the/shop", "web"),
        rule("RegularExpression", "/items/.*", "cart"),
        rule("Exact", "/items/1", "old"),
        rule("RegularExpression", "/(?P<x>a)", "new"),
      ].join(", "),
    );
    expect(
      backendsFor(
        text,
        ["/items/of/the/shop", "/items/1", "/items/", "/x/items/2", "/a"].map(
          (path) => `shop.example ${path}`,
        ),
      ),
    ).toEqual(["cart", "old", "cart", "404", "404"]);
    const { warnings } = objectsOf(text);
    expect(warnings).toHaveLength(1);
    expect(warnings).toMatchSnapshot();
  });
});

describe("an Ingress with regular expressions", () => {
  it("makes all paths of its host case-insensitive patterns anchored at the start, longest first", () => {
    const pattern = ingress(
      "a",
      "host: a.example, ",
      `{ path: "/item/[0-9]+", pathType: ImplementationSpecific, ${backend("cart")} }`,
    ).replace("name: a }", 'name: a, annotations: { nginx.ingress.kubernetes.io/use-regex: "true" } }');
    const others = ["a.example", "b.example"].map((host, index) =>
      ingress(`o${index}`, `host: ${host}, `, `{ path: /item, pathType: Exact, ${backend("web")} }`),
    );
    const requests = ["/item/7/x", "/ITEM/7", "/item/x", "/x/item"];
    expect(
      backendsFor([pattern, ...others].join("\n---\n"), [
        ...requests.map((path) => `a.example ${path}`),
        "b.example /item/x",
        "b.example /item",
      ]),
    ).toEqual(["cart", "cart", "web", "404", "404", "web"]);
  });
});
