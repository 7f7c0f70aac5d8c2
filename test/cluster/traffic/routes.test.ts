/** Ingress and HTTPRoute: which Service gets a request, and what is answered where there is none. */
import { describe, expect, it } from "vitest";
import {
  backendFractions,
  type HttpRequest,
  type RoutedFraction,
  ruleFor,
} from "../../../src/cluster/traffic/rules/routes.js";
import { readManifests } from "../../../src/kube/read/manifests.js";
import { Problems } from "../../../src/kube/read/problems.js";
import { readYaml } from "../../../src/kube/read/yaml-reader.js";

const SERVICES = ["web", "cart", "old", "new"]
  .map(
    (name) =>
      `kind: Service\nmetadata: { name: ${name} }\nspec: { ports: [{ name: http, port: 80, targetPort: 8080 }] }`,
  )
  .join("\n---\n");

function objectsOf(text: string) {
  const problems = new Problems();
  const objects = readManifests(readYaml(`${text}\n---\n${SERVICES}\n`, "routes.yaml", problems), problems);
  expect(problems.hasErrors).toBe(false);
  return { objects, warnings: problems.list().map(({ message }) => message) };
}

/** `host path` to who gets it: "name", "30 % name", "503 name"; 404 where no rule is met. */
function answers(text: string, asked: readonly string[], more: Partial<HttpRequest> = {}): string[] {
  const { objects } = objectsOf(text);
  const routes = objects.flatMap((one) => (one.kind === "Ingress" || one.kind === "HTTPRoute" ? [one] : []));
  const serviceNamed = (name: string) =>
    objects.flatMap((one) =>
      one.kind === "Service" && `${one.metadata.namespace}/${one.metadata.name}` === name ? [one] : [],
    )[0];
  const said = ({ backend, share, refusal }: RoutedFraction): string =>
    `${share === 1 ? "" : `${100 * share} % `}${refusal === undefined ? "" : `${refusal.status} `}${backend.service.split("/")[1]}`;
  return asked.map((one) => {
    const [host = "", path = ""] = one.split(" ");
    const met = ruleFor(routes, { host, path, ...more });
    return met === undefined ? "404" : backendFractions(met, serviceNamed).map(said).join(", ");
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

  it("gives a request to the exact path, then to the longest prefix by whole words", () => {
    const asked = ["/", "/cart", "/cart/7", "/cartoon", "/cart/old", "/cart/old/1", "/newest"];
    expect(
      answers(
        SHOP,
        asked.map((path) => `shop.example ${path}`),
      ),
    ).toEqual(["web", "cart", "cart", "web", "old", "cart", "new"]);
  });

  it("of the most specific host alone decides: what that does not know is answered 404", () => {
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
      answers(hosts, ["x.example /", "a.shop.example /", "api.shop.example /v1/x", "api.shop.example /v2"]),
    ).toEqual(["old", "new", "cart", "404"]);
  });

  it("answers 503 for a Service or a port that is not there; a port may be the pods', or a name", () => {
    const paths = ["number: 80", "number: 8080", "name: http", "number: 81", "name: admin"]
      .map((port, nth) => `{ path: /${nth}, pathType: Prefix, ${backend("web", port)} }`)
      .concat(`{ path: /gone, pathType: Prefix, ${backend("gone")} }`);
    const text = ingress("ports", "", paths.join(", "));
    expect(answers(text, ["x /0", "x /1", "x /2", "x /3", "x /4", "x /gone"])).toEqual([
      "web",
      "web",
      "web",
      "503 web",
      "503 web",
      "503 gone",
    ]);
  });

  it("has a default backend for what no path of its hosts takes", () => {
    const text = ingress("d", "host: a.example, ", `{ path: /x, pathType: Prefix, ${backend("web")} }`);
    const withDefault = text.replace(
      "spec: {",
      "spec: { defaultBackend: { service: { name: old, port: { number: 80 } } },",
    );
    expect(answers(withDefault, ["a.example /x", "a.example /y", "b.example /x"])).toEqual([
      "web",
      "old",
      "404",
    ]);
  });
});

describe("an HTTPRoute", () => {
  const route = (rules: string, hosts = "shop.example") =>
    `kind: HTTPRoute\nmetadata: { name: shop }\nspec: { hostnames: [${hosts}], rules: [${rules}] }`;

  it("shares requests out by weight, and answers 500 for the part of a missing Service", () => {
    const text = route(
      `{ backendRefs: [{ name: old, port: 80, weight: 7 }, { name: gone, port: 80, weight: 1 }, { name: new, port: 8080, weight: 2 }] }`,
    );
    expect(answers(text, ["shop.example /", "other.example /"])).toEqual([
      "70 % old, 10 % 500 gone, 20 % 500 new",
      "404",
    ]);
  });

  it("has rules for a method, headers and a query, which leave other requests alone", () => {
    const text = route(
      `{ matches: [{ headers: [{ name: Canary, value: "1" }] }], backendRefs: [{ name: new, port: 80 }] },
       { matches: [{ method: POST, headers: [{ name: canary, value: "[0-9]", type: RegularExpression }] }], backendRefs: [{ name: cart, port: 80 }] },
       { matches: [{ queryParams: [{ name: v, value: old }] }], backendRefs: [{ name: old, port: 80 }] },
       { backendRefs: [{ name: web, port: 80 }] }`,
    );
    const asked = (more: Partial<HttpRequest>) => answers(text, ["shop.example /"], more)[0];
    expect(asked({})).toBe("web");
    expect(asked({ headers: { CANARY: "1" } })).toBe("new");
    expect(asked({ headers: { canary: "12" } })).toBe("web");
    // The method counts before headers, and headers before the query.
    expect(asked({ headers: { canary: "1" }, method: "POST" })).toBe("cart");
    expect(asked({ headers: { canary: "1" }, query: { v: "old" } })).toBe("new");
    expect(asked({ query: { v: "old" } })).toBe("old");
  });

  it("takes a regular expression for the whole path, before prefixes and after exact paths", () => {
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
      answers(
        text,
        ["/items/of/the/shop", "/items/1", "/items/", "/x/items/2", "/a"].map(
          (path) => `shop.example ${path}`,
        ),
      ),
    ).toEqual(["cart", "old", "cart", "404", "404"]);
    expect(objectsOf(text).warnings).toEqual([
      "this is not a valid JavaScript regular expression, so it matches no request in the simulation",
    ]);
  });
});

describe("an Ingress with regular expressions", () => {
  it("makes such of all paths of its host: from the beginning, in any case, the longest first", () => {
    const pattern = ingress(
      "a",
      "host: a.example, ",
      `{ path: "/item/[0-9]+", pathType: ImplementationSpecific, ${backend("cart")} }`,
    ).replace("name: a }", 'name: a, annotations: { nginx.ingress.kubernetes.io/use-regex: "true" } }');
    const others = ["a.example", "b.example"].map((host, nth) =>
      ingress(`o${nth}`, `host: ${host}, `, `{ path: /item, pathType: Exact, ${backend("web")} }`),
    );
    const asked = ["/item/7/x", "/ITEM/7", "/item/x", "/x/item"];
    expect(
      answers([pattern, ...others].join("\n---\n"), [
        ...asked.map((path) => `a.example ${path}`),
        "b.example /item/x",
        "b.example /item",
      ]),
    ).toEqual(["cart", "cart", "web", "404", "404", "web"]);
  });
});
