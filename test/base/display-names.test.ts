import { describe, expect, it } from "vitest";
import { displayed, displayNameOf, withDisplayNames } from "../../src/base/display-names.ts";
import { tableLines } from "../../src/base/text-table.ts";
import { cutToWidth, widthOf } from "../../src/base/text-width.ts";
import { closestKnown, knownName, withShownNames } from "../../src/base/typed-names.ts";
import type { Table } from "../../src/experiments/results/columns.ts";
import { csvChunks, rowChunks } from "../../src/experiments/results/csv.ts";
import { withDisplayColumn } from "../../src/experiments/results/display-column.ts";
import { htmlWithDisplayNames } from "../../src/report/report-html.ts";
import { wrapped } from "../../src/report/terminal/wrap.ts";

const NAMES = {
  "service/default/svc-0a1b2c3d": "网上银行",
  "service/default/search": "搜索",
  "service/default/mail": "Mail (mail) $&",
  "service/shop/pay-api": "Pay API",
  "service/default/old": "Portal",
  "service/default/portal-2": "Portal",
  "service/default/bad": '=1+<b>"x"',
  "service/default/west": "West Shop",
  "site/west": "Западный",
  "site/site-11112222": "北京",
  "centre/a": "亦庄",
};
const shown = (text: string): string => withDisplayNames(NAMES, () => displayed(text));

describe("A display name", () => {
  it.each([
    ["Svc-0a1b2c3d calls default/svc-0a1b2c3d.", "网上银行 calls 网上银行."],
    ["site-11112222-lost, pod svc-0a1b2c3d-0", "北京-lost, pod 网上银行-0"],
    ["shop/pay-api, pay-api and shop/pay-api-v2", "shop/Pay API, pay-api and shop/pay-api-v2"],
    ["Service search, a search, search", "Service 搜索, a search, search"],
    ["search", "搜索"],
    ["a node in centre a", "a node in centre 亦庄"],
    ["mail, or the mail", "Mail (mail) $&, or the mail"],
    ["old and portal-2", "Portal (old) and Portal (portal-2)"],
    ["site west", "site west"],
  ])("turns %j into %j, and only once", (text, expected) => {
    expect(shown(text)).toBe(expected);
    expect(shown(expected)).toBe(expected);
  });

  it.each([
    "seatrial drill s.yaml --failure site-11112222-lost",
    "try --failure site-11112222-lost",
    "deployment/default/svc-0a1b2c3d",
    "risks/svc-0a1b2c3d-in-a.yaml",
    "primaryIn: [site-11112222], { site: site-11112222 } or nodeOf: mail",
    "`mail` or app=svc-0a1b2c3d",
  ])("stays out of %s", (text) => expect(shown(text)).toBe(text));

  it("applies only while its output is laid out, even if that fails", () => {
    expect(() => withDisplayNames(NAMES, () => JSON.parse("{"))).toThrow();
    expect(displayed("search")).toBe("search");
  });

  it("is that of the Service for its workload and its clients", () => {
    const subjects = [
      "statefulset/default/search",
      "service/default/search/a",
      "centre/a",
      "cluster",
      "constructor",
    ];
    expect(subjects.map((of) => displayNameOf(of, NAMES))).toEqual(["搜索", "搜索", "亦庄", "", ""]);
  });

  it("stays text in a page, and out of its code", () => {
    expect(htmlWithDisplayNames('<p class="bad">bad &amp; co</p><code>bad</code>', NAMES)).toBe(
      '<p class="bad">=1+&lt;b&gt;&quot;x&quot; &amp; co</p><code>bad</code>',
    );
  });

  it("is the last column of a CSV file, and no formula, also in rows that are already formatted", () => {
    const rows = [
      ["x,\ny", "service/default/bad"],
      ["z", "cluster"],
    ];
    const csvOf = (table: Parameters<typeof csvChunks>[0]) => [...csvChunks(table)].join("");
    const plain = { file: "t.csv", header: ["note", "of"], rows };
    const formatted = { ...plain, rows: [csvOf(plain).replace("note,of\n", "")] };
    const expected = 'note,of,displayName\n"x,\ny",service/default/bad,"\'=1+<b>""x"""\nz,cluster,\n';
    expect(csvOf(withDisplayColumn(plain, NAMES))).toBe(expected);
    expect(csvOf(withDisplayColumn(formatted, NAMES))).toBe(expected);
    expect(withDisplayColumn(plain, undefined)).toBe(plain);
  });

  it("repeats the texts that a table is about, in the place that the table has for it", () => {
    const plain: Table = {
      file: "t.csv",
      header: ["first", "text", "pool"],
      rows: [
        ["", 'fence "svc-0a1b2c3d", now', "a"],
        ["", "bad", ""],
        ["", "wait", "b"],
      ],
      about: (cell) => [cell("text"), cell("pool")],
      displayNameAfter: "text",
    };
    const expected = [
      "first,text,displayName,pool",
      ',"fence ""svc-0a1b2c3d"", now","fence ""网上银行"", now; 亦庄",a',
      ',bad,"\'=1+<b>""x""",',
      ",wait,,b\n",
    ];
    for (const table of [plain, { ...plain, rows: [...rowChunks(plain)] }])
      expect([...csvChunks(withDisplayColumn(table, NAMES))].join("")).toBe(expected.join("\n"));
  });
});

describe("A typed name", () => {
  const known = [
    ...["site-11112222-lost", "centre a lost", "node a-nodes-1 lost", "node a-nodes-10 lost", "a/nodes"],
    ...[
      "default/svc-0a1b2c3d",
      "default/mail",
      "default/old",
      "default/portal-2",
      "default/web",
      "shop/pay-api",
    ],
    ...["default/search", "搜索"],
  ];

  it.each([
    ["北京-lost", "site-11112222-lost"],
    ["centre 亦庄 lost", "centre a lost"],
    ["node 亦庄-nodes-１ lost", "node a-nodes-1 lost"],
    ["亦庄/nodes", "a/nodes"],
    ["网上银行", "default/svc-0a1b2c3d"],
    ["default/网上银行", "default/svc-0a1b2c3d"],
    ["pay  api", "shop/pay-api"],
    ["shop/Pay API", "shop/pay-api"],
    ["Mail (mail) $&", "default/mail"],
    ["Portal (old)", "default/old"],
    ["web", "default/web"],
  ])("%j stands for %j, but only with display names", (typed, meant) => {
    expect(knownName(typed, known, NAMES)).toBe(meant);
    expect(knownName(typed, known, undefined)).toBe(typed);
  });

  it.each(["Portal", "北京", "centre 北京 lost", "网上银行2", "other/Pay API", ".*", "搜索"])(
    "%j stays as it is, because it is unknown, ambiguous or itself a known name",
    (typed) => expect(knownName(typed, known, NAMES)).toBe(typed),
  );

  it("is suggested and listed in both forms", () => {
    expect(closestKnown("网上很行", known, NAMES)).toBe("default/svc-0a1b2c3d");
    expect(withShownNames(["centre a lost", "web"], NAMES, (name) => `'${name}'`)).toEqual([
      "'centre a lost' (centre 亦庄 lost)",
      "'web'",
    ]);
  });
});

describe("Wide characters", () => {
  it("take two columns, and accents none", () => {
    expect(["网上 db", "e\u0301≤", "ＡB", "𠀀"].map(widthOf)).toEqual([7, 2, 3, 2]);
    expect([cutToWidth("a网上", 4), cutToWidth("网上a", 4, "end")]).toEqual(["a网", "上a"]);
  });

  it("keep a table aligned and a line short", () => {
    withDisplayNames(NAMES, () => {
      const table = {
        header: ["NAME", "N"],
        rows: [
          ["svc-0a1b2c3d", "search"],
          ["web", "1"],
        ],
        gap: 1,
      };
      expect(tableLines(table)).toEqual(["NAME        N", "网上银行 搜索", "web         1"]);
      expect(wrapped("svc-0a1b2c3d is up", 11)).toEqual(["网上银行 is", "up"]);
    });
  });
});
