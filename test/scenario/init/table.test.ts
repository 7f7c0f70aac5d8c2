import { describe, expect, it } from "vitest";
import { openedFile } from "../../../src/app/web/page/accepted-files.ts";
import { decodeText } from "../../../src/base/units/text.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { readSource } from "../../../src/scenario/init/source.ts";

function read(texts: Readonly<Record<string, string>>, strict = false) {
  const files = Object.entries(texts).map(([path, text]) => openedFile(path, Buffer.from(text)));
  const warnings: string[] = [];
  const request = { paths: Object.keys(texts), name: "test", out: "", strict };
  const source = readSource(request, withTexts(NO_FILES, "", files), (line) => warnings.push(line));
  if ("errors" in source) return { errors: new BadInput(source.errors).lines, warnings };
  return {
    rows: source.table?.map(({ cells: _, label: __, displayNames: ___, callItems: ____, ...row }) => row),
    files: source.files,
    warnings,
  };
}

const PLAIN = `name,replicas,cpu,memory,startup,calls,growth
web-shop,3,500m,1536Mi,30s,api:12.5% total-price,2.5% per month
api,2,2,4Gi,1m30s,,
total-price,1,1,1Gi,,api,
`;
const GERMAN = `Service;Pods;vCPU;RAM (GB);Start-up (min);Depends on;Monthly growth (%)
Web Shop;3;0,5;1,5;0,5;API (12,5 %), Total_Price;2,5
API;2;2;4;1,5;-;
Total-Price;1;1;1;;API;n/a
`;

const deployment = (namespace: string, name: string): string =>
  JSON.stringify({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace },
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, spec: { containers: [{ name, image: name }] } },
    },
  });

describe("A table of services", () => {
  const plain = read({ "t.csv": PLAIN });

  it("is read in millicores, bytes and microseconds", () => {
    expect(plain.rows?.[0]).toMatchObject({
      key: "default/web-shop",
      replicas: 3,
      millicores: 500,
      memoryBytes: 1536 * 2 ** 20,
      startupUs: 30_000_000,
      calls: [{ to: "default/api", fraction: "12.5%" }, { to: "default/total-price" }],
      growth: { percent: 2.5, months: 1 },
    });
    expect(plain.rows).toHaveLength(3);
  });

  it.each([
    ["semicolons, decimal commas, other headers and other letter case", "t.csv", GERMAN],
    ["capitals", "T.CSV", PLAIN.toUpperCase()],
    [
      "a title, empty rows and a sep= line",
      "t.csv",
      `sep=;\nServices 2027;;\n;;\n${GERMAN.replace("\nAPI", "\n;;;\nAPI")}`,
    ],
    ["empty columns and CRLF", "t.csv", `\uFEFF${PLAIN.replace(/^(.+)\n/gm, ",$1,,\r\n")}`],
    ["tabs in UTF-16", "t.txt", decodeText(Buffer.from(`\uFEFF${GERMAN.replaceAll(";", "\t")}`, "utf16le"))],
    ["quoted cells", "t.csv", PLAIN.replace(/[^,\n]+/g, '"$&"')],
    [
      "units with spaces",
      "t.csv",
      PLAIN.replace("4Gi", "4 GB").replace("1m30s", "90 sec").replace("2,2,", "2,2 cores,"),
    ],
    ["standard input", "-", PLAIN],
  ])("gives the same result with %s", (_, path, text) => {
    expect(read({ [path]: text })).toEqual(plain);
  });

  it.each([
    ["CPU (m),Memory GB", "250,2", { millicores: 250, memoryBytes: 2 * 2 ** 30 }],
    ["Cores per pod,memoryMiB", "128,64", { millicores: 128_000, memoryBytes: 64 * 2 ** 20 }],
    ["CPU(s),Mem,Startup(s)", "2,0.1GB,45", { millicores: 2000, startupUs: 45_000_000 }],
    ["CPU (request/limit),Memory req/lim", "250m / 1,1Gi/2Gi", { millicores: 250, memoryBytes: 2 ** 30 }],
    ["cpu_request,Memory (GiB)", "1,500M", { millicores: 1000, memoryBytes: 500_000_000 }],
    ["cpu,memory,Growth p.a.", "1,1Gi,30%", { growth: { percent: 30, months: 12 } }],
    ["cpu,memory,Growth", "1,1Gi,-5 %/yr", { growth: { percent: -5, months: 12 } }],
    ["cpu,memory,Annual growth", "1,1Gi,1% a month", { growth: { percent: 1, months: 1 } }],
    ["cpu,memory,Application", "1,1Gi,Redis Sentinel", { profile: "redis-sentinel" }],
  ])("reads the columns %s", (header, cells, expected) => {
    expect(read({ "t.csv": `name,replicas,${header}\na,1,${cells}` }).rows).toMatchObject([expected]);
  });

  it("names a row of totals and an unknown column, which --strict refuses", () => {
    const table = { "t.csv": "name,replicas,CPU limit,cpu,memory\na,1,4,1,1Gi\nTotal,1,4,1,1Gi\n" };
    const { rows, warnings } = read(table);
    expect(rows).toMatchObject([{ millicores: 1000 }]);
    expect(warnings).toEqual([
      expect.stringContaining('t.csv:1: warning: the column "CPU limit" is not used'),
      expect.stringMatching(/^t.csv:3: warning: .*totals.*"Total"$/),
    ]);
    expect(read(table, true).errors?.[0]).toContain('t.csv:1: the column "CPU limit"');
  });

  it("has all its errors reported at once, with their lines", () => {
    const text = `name,replicas,cpu,memory,startup,calls,profile,growth
a,1,500,4,30,,,0.04
a,2.5,1,4 XB,1:30,b c,kafak,3% per week
#N/A,1,1,1Gi,,a:170%,,-100%
`;
    const { errors } = read({ "t.csv": text });
    expect(errors?.map((error) => error.split(": ", 2).join(": "))).toEqual([
      ...["memory", "cpu", "startup", "growth"].map((column) => `t.csv:2: ${column}`),
      ...["replicas", "memory", "startup", "profile", "growth", "name", "calls"].map(
        (column) => `t.csv:3: ${column}`,
      ),
      ...["name", "growth", "calls"].map((column) => `t.csv:4: ${column}`),
    ]);
    expect(errors?.join("\n")).toMatchSnapshot();
  });

  it.each([
    ["t.xlsx", "PK\x03\x04", /^t.xlsx: .*workbook/],
    ["t.csv", "month,load\n0,1\n", /^t.csv:1: .*"month, load"/],
    ["t.csv", "Title\nname,replicas,cpu,Total memory\n", /^t.csv:2: /],
    ["t.csv", "name,replicas,cpu,memory\n", /^t.csv: /],
    ["t.csv", "name,pods,cpu,memory,RAM\na,1,1,1Gi,2Gi", /"memory".*"RAM"/],
  ])("refuses %s with %j", (path, text, expected) => {
    const { errors } = read({ [path]: text });
    expect(errors).toEqual([expect.stringMatching(expected)]);
    expect(errors?.[0]).toMatchSnapshot();
  });

  it("takes the namespace of the manifests only if they have exactly one", () => {
    const one = { "t.csv": PLAIN, "a.json": deployment("shop", "db") };
    expect(read(one).rows?.[1]?.key).toBe("shop/api");
    expect(read({ ...one, "b.json": deployment("bank", "db") }).rows?.[1]?.key).toBe("default/api");
  });

  it("does not repeat a workload of the manifests, or take the name of their file", () => {
    const { errors } = read({ "t.csv": PLAIN, "a.json": deployment("shop", "api") });
    expect(errors).toEqual([expect.stringMatching(/^t.csv:3: name: .*shop\/api.*Deployment/)]);
    expect(errors?.[0]).toMatchSnapshot();
    const { files } = read({ "t.csv": PLAIN, "services.yaml": deployment("shop", "db") });
    expect(files?.map(({ path }) => path)).toEqual(["table-services.yaml"]);
  });

  it("is not required of another CSV file beside manifests", () => {
    const { files, warnings } = read({
      "prices.csv": "type,price\nm,1\n",
      "a.json": deployment("shop", "db"),
    });
    expect(files).toEqual([]);
    expect(warnings).toEqual([expect.stringContaining("prices.csv:1: warning: skipped")]);
  });
});

describe("a range of replicas", () => {
  const rowWith = (header: string, cells: string) =>
    read({ "t.csv": `name,cpu,memory,${header}\na,1,1Gi,${cells}` });

  it.each([
    ["Replicas", "2-20", 2],
    ["Pods", "2 – 20 (HPA)", 2],
    ["Replicas (min/max)", "2/20", 2],
    ["minReplicas,maxReplicas", "2,20", 2],
    ["Replicas,HPA max", "2,20", 2],
    ["Replicas,Min,Max", "5,2,20", 5],
    ["Replicas,Min,Max", ",2,20", 2],
    ["Replicas,Autoscaling", "5,2 to 20", 5],
  ])("is read from %s: %s", (header, cells, replicas) => {
    const { rows, files, warnings } = rowWith(header, cells);
    expect([rows, warnings]).toMatchObject([[{ replicas, autoscaler: { min: 2, max: 20 } }], []]);
    expect(files?.[0]?.text).toMatch(/minReplicas: 2\s+maxReplicas: 20.*averageUtilization: 80/s);
  });

  it.each([
    ["Min pods,Max pods", "3,3", 0],
    ["Min pods,Max pods", "3,-", 0],
    ["Pods,Min pods", "3,2", 0],
    ["Pods,HPA", "3,no", 0],
    ["Pods,HPA", "3,yes", 1],
    ["Pods,CPU usage", "3,250m", 1],
  ])("is not read from %s: %s", (header, cells, count) => {
    const { rows: [row] = [], warnings } = rowWith(header, cells);
    expect([row?.replicas, row?.autoscaler, warnings.length]).toEqual([3, undefined, count]);
  });

  it("may have a target and a utilisation, and starts at one replica or more", () => {
    const { rows, warnings } = rowWith("Pods,Target CPU utilization,CPU utilisation (%)", "0-4,70%,55");
    expect(rows).toMatchObject([{ replicas: 1, autoscaler: { min: 1, targetPercent: 70 }, busyPercent: 55 }]);
    expect(warnings).toEqual([expect.stringContaining("a minimum of 0 replicas is read as 1")]);
  });

  it.each(["20-Feb", "Feb-20", "2/20/2027", "02. Okt", "20.02.2027", "2027-02-20", "46438", "2月20日"])(
    "is refused if it has become the date %s",
    (date) => expect(rowWith("Pods", date).errors).toEqual([expect.stringMatching(/^t.csv:2: .*\bdate\b/)]),
  );

  it("is refused with advice if it has become a date", () => {
    expect(rowWith("Pods", "20-Feb").errors).toMatchSnapshot();
  });

  it.each([
    ["Pods", "20-2", "the minimum first"],
    ["Pods", "about 2", "a whole number"],
    ["Pods", "2/3", "a whole number"],
    ["Pods", "2 (per zone)", "a whole number"],
    ["Min,Max", ",4", "a whole number"],
    ["Min,Max", "4,2", "at least 4"],
    ["Pods,Min,Max", "9,2,4", "at most 4"],
    ["Pods,Busy", "2,0.6", "a % sign"],
    ["Pods,Profile", "3-5,kafka", "no profile"],
  ])("is refused for %s: %s", (header, cells, message) => {
    expect(rowWith(header, cells).errors).toEqual([expect.stringContaining(`expected ${message}`)]);
  });
});

describe("a row with only a name", () => {
  it("may have a remark, but no amount, in a column that is not used", () => {
    const withCell = (cell: string) =>
      read({ "t.csv": `name,pods,cpu,memory,other\nShop,,,,${cell}\na,1,1,1Gi,` });
    expect(withCell("public").rows).toHaveLength(1);
    expect(withCell("500m").errors?.join()).toContain("t.csv:2: replicas");
  });

  const table = (rows: string) =>
    read({ "t.csv": `name,replicas,cpu,memory\n${rows.replaceAll("+", ",1,1,1Gi").replaceAll("|", "\n")}` });

  it.each([
    "Shop,,,|a+|Back office,,,|b+",
    "Shop|A+|Data|B+",
    "shop|a+|data|b+",
    "A+|**Data**|B+|Source: finance",
    "a+|Data|name,replicas,cpu,memory|b+",
  ])("is a heading in %s", (rows) => {
    expect(table(rows)).toMatchObject({
      rows: [{ name: "a" }, { name: "b" }],
      warnings: Array(2).fill(expect.stringContaining("heading or note")),
    });
  });

  it.each([
    "Shop|a+|mailer,,,|b+",
    "mailer,,,|a+",
    "A+|Mailer|B+",
    "Shop|A+|Mailer",
    "Shop|A+|Mailer|Data|B+",
  ])("is an incomplete service in %s", (rows) => {
    const errors = table(rows).errors?.join("\n");
    expect(errors).toMatch(/replicas.*cpu.*memory.*"mailer"/i);
    expect(errors).toMatchSnapshot();
  });
});

describe("a name with spaces or brackets", () => {
  const table = (last: string) =>
    read({
      "t.csv": `name;replicas;cpu;memory;calls\nMailer (batch, EU);1;1;1Gi;\nCI/CD Büro;1;1;1Gi;\n${last}`,
    });

  it.each([
    "CI/CD Büro, Mailer (batch, EU) (30%)",
    "CI/CD Büro mailer:30%",
    "ci-cd-buro default/mailer-batch-eu 30%",
  ])("is found in the calls %s", (calls) =>
    expect(table(`web;1;1;1Gi;${calls}`).rows?.[2]?.calls).toEqual([
      { to: "default/ci-cd-buro" },
      { to: "default/mailer-batch-eu", fraction: "30%" },
    ]),
  );

  it.each([
    ["mailer batch [eu];1;1;1Gi;", "default/mailer-batch-eu is also on line 2"],
    ["Mailer (US);1;1;1Gi;mailer", "default/mailer-batch-eu or default/mailer-us in place of"],
    ["#REF!;1;1;1Gi;", "name: expected a name"],
  ])("is refused in %s", (row, message) => {
    expect(table(row).errors).toEqual([expect.stringContaining(message)]);
  });
});

describe("a subtotal", () => {
  const HEAD = "name,replicas,cpu,Memory (GiB),namespace\na,2,1,1,\nb,3,500m,2,\n";
  const namesIn = (text: string) => read({ "t.csv": text }).rows?.map(({ name }) => name);

  it.each([
    "Shop Total,5,1.5,3,",
    "Shop Ergebnis,5,3.5,8,",
    "Total Shop,5,1,3,",
    "Shop Result,,,3,",
    "Shop Sum,5,,,\nGesamtergebnis,5,1.5,3,",
    "Shop 集計,5,1.5,3,",
    ",5,1.5,3,shop Total",
    "Total cores,,4,,",
    "Total,5",
    "**Totals**,**5-9**,**~3 cores**,**8**,",
    "Total (max),9,1,1,",
    "TOTAL*,5,1.5,3,",
    "Total production,4,1.5,3,",
    "total,5,9,9,",
  ])("is left out: %j", (row) => {
    expect(namesIn(HEAD + row)).toEqual(["a", "b"]);
  });

  it.each([
    `${HEAD}subtotal,5,1.5,3,\nc,1,1,1,\nsubtotal,1,1,1,\ntotal,6,2.5,4,`,
    "team,name,replicas,cpu,Memory (GiB)\nX,a,1,1,1\nX,b,1,1,1\nTotal X,all,2,2,2\nTotal Rewards,c,1,1,1",
    `${HEAD}X Total,5,1.5,3,\nc,1,1,1,\nY Total,1,1,1,\nAll Total,6,2.5,4,`,
    "name,replicas,cpu,Memory (GiB)\nX Total,1,1,1\na,1,1,1\nY Total,4,2,2\nb,2,1,1\nc,2,1,1",
  ])("may be nested, have one row, or stand above its group: %j", (text) => {
    expect(namesIn(text)).toEqual(["a", "b", "c"]);
  });

  it.each([
    ["Total Rewards,9,9,9,", '"Total Rewards" could be either: remove the row'],
    ["Total Rewards,3,,1,", "cpu: expected"],
  ])("is not assumed for %j, which is refused", (row, message) => {
    expect(read({ "t.csv": HEAD + row }).errors?.join()).toContain(message);
  });

  it.each([
    ["Search Result,5,1.5,3,", 1],
    ["Total Rewards & Benefits,3,1,1,", 1],
    ["Result Service (EU),8,4,8,", 0],
    ["Summa,3,1,1,", 1],
    ["Order Total,5,2,1,", 1],
    ["Order Total,3,500m,2,", 1],
    ["total,2,1,1,", 1],
    ["Total Rewards,1,1,1,", 1],
    ["order-total,5,1.5,3,", 1],
    ["Shop Jumlah,5,1.5,3,", 1],
    ["order-total,1,1,1,", 0],
    ["result,5,1.5,3,", 0],
  ])("is not assumed for %j, which gets %i warnings", (row, count) => {
    const { rows, warnings } = read({ "t.csv": HEAD + row });
    expect([rows?.length, warnings.length]).toEqual([3, count]);
  });
});
