/** Reads tables of services as companies keep them: in workbooks, in Chinese, and with further columns. */

import { describe, expect, it } from "vitest";
import { openedFile } from "../../../src/app/web/page/accepted-files.ts";
import { readSheet } from "../../../src/drill/measured.ts";
import { readForecast } from "../../../src/kube/read/forecast.ts";
import { readPrices } from "../../../src/kube/read/prices.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import type { TableContent } from "../../../src/kube/read/table-file.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { readTables } from "../../../src/scenario/init/table/table.ts";
import { isTable, openTables } from "../../../src/scenario/init/table/table-files.ts";
import { unusedDurationColumns } from "../../../src/scenario/init/table/unused-durations.ts";
import { GBK_TABLE, SAVED_WORKBOOKS, savedWorkbook, workbookOf } from "../../kube/hand-made-workbooks.ts";

const sourceOf = (content: TableContent, path = "t") =>
  withTexts(NO_FILES, "", [
    typeof content === "string" ? { path, text: content } : openedFile(path, content),
  ]);

function read(content: TableContent, choices: Parameters<typeof openTables>[2] = {}) {
  const problems = new Problems();
  const table = readTables(openTables(["t"], sourceOf(content), choices, problems), [], problems);
  const messages = (wanted: string) =>
    problems.list().flatMap((problem) => (problem.severity === wanted ? formatProblem(problem) : []));
  const rows = table.map(({ cells: _, warnings: __, ...row }) => row);
  return {
    rows,
    unusedDurations: unusedDurationColumns(table.map(({ cells }) => cells)),
    names: rows.map(({ name }) => name),
    errors: messages("error"),
    warnings: messages("warning"),
  };
}

/** Adds the amounts to each line. */
function withAmounts(...lines: string[]): string {
  return lines.map((line, index) => `${line},${index === 0 ? "replicas,cpu,memory" : "3,1,1Gi"}`).join("\n");
}

describe.each(SAVED_WORKBOOKS)("the workbook %s", (name) => {
  const workbook = savedWorkbook(name);

  it("has the services of its CSV, despite a title, merged cells, formulas, times and a hidden sheet", () => {
    const csv = read(`namespace,name,replicas,cpu,memory,busy,startup,calls,profile,rto
shop,web,4,500m,512Mi,35%,45s,api db,,4h
shop,api,2,1125m,2Gi,12.5%,90s,db,Java,36h
data,db,3,2,8Gi,,,,patroni,`);
    const { rows, errors, warnings } = read(workbook);
    expect([errors, csv.errors, csv.names]).toEqual([[], [], ["web", "api", "db"]]);
    expect(rows).toEqual(csv.rows);
    expect(warnings.join("\n")).toMatch(/t:7: warning: row 7: hidden.*t:8: warning: a row of totals/s);
  });

  it("has a forecast with dates, prices with a currency, and a drill with clock times", () => {
    const problems = new Problems();
    const [forecast, prices] = [readForecast(workbook, "t", problems), readPrices(workbook, "t", problems)];
    const { began, entries } = readSheet("t", sourceOf(workbook), problems);
    expect(problems.hasErrors).toBe(false);
    expect(forecast).toEqual(
      readForecast("month,load\n2027-01,1000\n2027-02,1100\n2027-03,1210", "t", problems),
    );
    expect(prices).toEqual(readPrices("type,price\nsmall,€0.096\nlarge,€1.125", "t", problems));
    expect([began?.dayUs, entries.get("decide")?.time]).toMatchObject([86_100e6, { dayUs: 300e6 }]);
  });
});

it("reports a cell of a workbook at the row of its sheet", () => {
  const rows = [
    ["A\ntitle"],
    [],
    ["name", "replicas", "cpu", "memory"],
    ["a", "1", "1", '<c t="e"><v>#REF!</v></c>'],
  ];
  expect(read(workbookOf({ rows })).errors).toEqual([expect.stringMatching(/^t:4: memory: .*#REF!/)]);
});

describe("a table in Chinese", () => {
  const plain = read(`name,replicas,cpu,memory,startup,calls,busy,growth,namespace,pool
web,2-4,2,4Gi,180s,api:70% db,35%,4% per year,shop,
api,3,500m,512Mi,90s,,,,shop,apps
db,1,2,1Gi,,,,,shop,`);

  it.each([
    "服务名称,副本数,CPU（核）,内存（GB）,启动时间,依赖服务,CPU使用率,增长率,命名空间,节点池",
    "服务 Service,副本数 Replicas,CPU核数,内存 Memory (GB),启动耗时,调用 Calls,平均利用率,预计增长,ns,资源池",
    "服務名稱,實例數量,ＣＰＵ,記憶體(GB),啟動時間,依賴,使用率,成長率,命名空間,節點池",
  ])("is read under the header %s", (header) => {
    const { rows, errors, warnings } = read(`${header}
web,２～４个,2核,４,3分钟,api：７０％、db,３５％,每年4%,shop,无
api,3副本,0.5C,512ＭＢ,1分30秒,无,,,shop,apps
db,１,２,1,/,,,,shop,`);
    expect([errors, warnings]).toEqual([[], []]);
    expect(rows).toEqual(plain.rows);
  });

  it("takes no limit for a request, and understands yes, no and a total", () => {
    const { rows, warnings } = read(
      "名称，副本，CPU，内存限制，内存，弹性伸缩\na，2，1，9Gi，1Gi，否\nb，2，1，9Gi，1Gi，是\n合计，4，2，，，",
    );
    expect(rows.map(({ memoryBytes }) => memoryBytes)).toEqual([2 ** 30, 2 ** 30]);
    expect(warnings.toSorted().join("\n")).toMatch(/^t:1: .*内存限制.*\nt:3: .*2-20.*\nt:4: .*totals.*$/);
  });

  it("leaves out a subtotal that is named after its group", () => {
    const { names } = read("名称,副本,CPU,内存(GB)\na,2,1,1\nb,3,1,2\n核心系统小计,5,2,3\nc,1,1,1");
    expect(names).toEqual(["a", "b", "c"]);
  });

  it("has objectives, and takes a column of Chinese names for the display names", () => {
    const header = "服务名称,Service,恢复时间目标,RPO（分钟）,同城RTO,RPO（节点）";
    expect(read(withAmounts(header, "订单,orders,≤4小时,１５,半小时,12:00:05 AM")).rows).toMatchObject([
      {
        name: "orders",
        label: "订单",
        objectives: { rto: 14_400e6, rpo: 900e6, localRto: 1800e6, localRpo: 5e6 },
      },
    ]);
  });

  it("asks for the encoding before it looks for columns, and applies it also to standard input", () => {
    expect(read(GBK_TABLE).errors).toEqual([expect.stringMatching(/^t:1:\d+: .*--encoding gbk/)]);
    expect(read(GBK_TABLE, { encoding: "gbk" }).rows).toMatchObject([{ name: "web", millicores: 500 }]);
    expect(isTable("-", sourceOf(GBK_TABLE, "-"), { encoding: "gbk" })).toBe(true);
  });
});

describe("the unit or format in a header", () => {
  const readCell = (header: string, cell: string) => read(withAmounts(`name,"${header}"`, `a,"${cell}"`));

  it.each([
    ["(mm:ss)", "15:00", 900],
    ["(MM:SS)", "≤ 90:30", 5430],
    ["[m:ss.0]", "1:30,5", 90.5],
    ["mm:ss", "0:15:00", 900],
    ["(mm:ss)", "3:00 PM", 900],
    ["(mm:ss)", "2 h", 7200],
    ["(min:sec)", "1:30", 90],
    ["(Format: hh:mm)", "1:30", 5400],
    ["([h]:mm)", "36:00:00", 129_600],
    ["(hh:mm:ss)", "00:00:30", 30],
    ["in h:mm:ss", "4:00:00", 14_400],
    ["(dd:hh:mm)", "1:02:00", 93_600],
    ["（分：秒）", "１５：００", 900],
    ["(чч:мм)", "0:15", 900],
    ["(Std:Min)", "0:15", 900],
    ["(min)", "1:30", 90],
    ["(min)", "0:15:00", 900],
    ["(h)", "1:30", 5400],
    ["(h)", "1:30 min", 90],
    ["(in Minuten)", "15", 900],
    ["en heures", "2", 7200],
    ["/ Sek.", "45", 45],
    ["（单位：分钟）", "15", 900],
    ["(мин)", "1,5", 90],
  ])("%s makes %s %d seconds in each column of times", (note, cell, seconds) => {
    const headers = ["RTO", "Local RTO", "RPO wymagane", "Lokale RPO", "Start-up time"];
    const text = withAmounts(
      `name,${headers.map((header) => `"${header} ${note}"`).join()}`,
      `a,${headers.map(() => `"${cell}"`).join()}`,
    );
    const { rows, errors, warnings } = read(text);
    const us = seconds * 1e6;
    expect([errors, warnings.filter((warning) => /colon|column/.test(warning))]).toEqual([[], []]);
    expect(rows).toMatchObject([
      { objectives: { rto: us, localRto: us, rpo: us, localRpo: us }, startupUs: us },
    ]);
  });

  it.each(["0:15", "00:15"])("does not say whether an RTO of %s has minutes or seconds", (cell) =>
    expect(readCell("RTO (min)", cell).errors).toEqual([expect.stringContaining(`"${cell}"`)]),
  );

  it.each(["RTO", "RTO (hh:mm:ss)"])(
    "does not explain 1:30 in %s, so a warning gives the reading",
    (header) => {
      const { rows, warnings } = readCell(header, "1:30");
      expect([rows[0]?.objectives, warnings]).toEqual([
        { rto: 5400e6 },
        [expect.stringMatching(/hours and minutes/)],
      ]);
    },
  );

  it("refuses the 30:00:00 that a spreadsheet makes of 30:00", () =>
    expect(readCell("RTO (mm:ss)", "30:00:00").errors).toEqual([
      expect.stringMatching(/^t:2: .*mm:ss.*30:00:00/),
    ]));

  it.each(["RTO (business hours)", "RTO (hh:mm)"])("gives a bare number no unit in %s", (header) =>
    expect(readCell(header, "4").rows).toMatchObject([{ unreadObjectives: [{ isUnclear: true }] }]),
  );

  it("is not the word time, which is an hour in Danish", () =>
    expect(readCell("Start-up time", "15").errors).toEqual([expect.stringContaining("unit")]));

  it.each(["Start time (hh:mm)", "Start day"])("makes no start-up time of %s", (header) =>
    expect(readCell(header, "22:00")).toMatchObject({ rows: [{ startupUs: undefined }], errors: [] }),
  );

  it("is no unit of time in a column of amounts", () =>
    expect(read("Name,Replicas (min),Replicas (max),CPU (m),Memory (ГБ)\na,2,4,250,1").rows).toMatchObject([
      { autoscaler: { min: 2, max: 4 }, millicores: 250, memoryBytes: 2 ** 30 },
    ]));

  it.each([
    ["measured (mm:ss)", "12:30"],
    ["Measured (min)", "12.5"],
  ])("applies to a drill's sheet, except its beginning: %s", (header, cell) => {
    const sheet = readSheet("t", sourceOf(`id,${header}\nbegin,22:15\na,${cell}`), new Problems());
    expect([sheet.began?.dayUs, sheet.entries.get("a")?.time]).toEqual([
      80_100e6,
      { kind: "duration", us: 750e6 },
    ]);
  });
});

describe("the column of names", () => {
  it.each([
    ["Application,Service", "Banking,a", "Banking,b"],
    ["Application,Service", "Banking,a", "Payments,b"],
    ["Service,Component", "shop,a", "shop,b"],
    ["Service,Application", "shop,a", "shop,b"],
    ["服务名称,Service", "订单,a", "支付,b"],
    ["服务名称,Service", "x,a", "y,b"],
    ["服务名称,英文名", "订单,a", "支付,b"],
  ])("is found among %s above %s and %s", (...lines) => {
    expect(read(withAmounts(...lines))).toMatchObject({ names: ["a", "b"], errors: [] });
  });

  it("has to be chosen if the cells do not decide", () => {
    const { errors } = read(withAmounts("Name,Deployment", "Shop,web", "Orders,api"));
    expect(errors).toEqual([expect.stringMatching(/"Name" and "Deployment".*rename.*"Display name"/)]);
  });
});

describe("a column of technologies", () => {
  it.each([
    ["Technology", "Java 17", ""],
    ["Technology", "Spring Boot + Redis", ""],
    ["profile", "Node.js", ""],
    ["profile", "PostgreSQL", "patroni"],
    ["Product", "MySQL 8.0", "mysql-replication"],
    ["Type", "Redis", "redis-sentinel"],
    ["技术栈", "Redis集群", "redis-cluster"],
    ["Application", "Apache Kafka", "kafka"],
    ["Engine", "MariaDB (Galera)", "galera"],
    ["Technology", "Oracle 19c", "patroni"],
    ...[
      "Oracle RAC",
      "PostgreSQL (RDS)",
      "Postgres Pro",
      "MS SQL 2019",
      "达梦",
      "TiDB",
      "SAP HANA",
      "IBM MQ",
      "PostgreSQL + PgBouncer",
      "Oracle (2 node)",
    ].map((cell) => ["Technology", cell, "patroni"]),
    ["Technology", "MySQL 8.0 主从半同步", "mysql-replication"],
    ["Technology", "Redis Cluster 7 with TLS", "redis-cluster"],
    ["Technology", "Java + MySQL client", ""],
    ["Technology", "Oracle WebLogic", ""],
    ["Technology", "RabbitMQ (Erlang)", "rabbitmq"],
    ["Technology", "Kafka Connect", ""],
    ["Technology", '"Redis, Kafka"', ""],
    ["Technology", "Confluent", "kafka"],
    ["Technology", "ElastiCache", "redis-sentinel"],
    ["Class", "MS SQL Instance", "patroni"],
    ["Tipo", "Base de datos", "patroni"],
    ["Database", "PostgreSQL", ""],
    ["Middleware", "Kafka", ""],
    ["Owner", "DB team", ""],
    ["Uwagi", "it keeps all its orders in the PostgreSQL", ""],
  ])("named %s reads %s as the profile %j", (header, cell, profile) => {
    expect(read(withAmounts(`Service,${header}`, `a,${cell}`))).toMatchObject({
      rows: [{ profile }],
      errors: [],
    });
  });

  it("warns of a guess and of an unknown product, and not of a language", () => {
    const { warnings } = read(withAmounts("name,Technology", "a,Java", "b,Redis", "c,SAP", "d,-"));
    expect(warnings).toEqual([
      expect.stringMatching(/^t:3: .*"Redis".*redis-sentinel/),
      expect.stringMatching(/^t:4: .*"SAP".* c is taken as stateless/),
    ]);
  });

  it("is not one that names other rows", () =>
    expect(read(withAmounts("name,Zależności", "a,orders-db", "orders-db,")).rows[0]?.profile).toBe(""));

  it("leaves the product of a database to its name", () => {
    const { rows } = read(withAmounts("name,Type", "mysql,Database", "ledger,Database"));
    expect(rows.map(({ profile }) => profile)).toEqual(["mysql-replication", "patroni"]);
  });

  it("gives a row with a range of replicas no profile", () => {
    const { rows, errors, warnings } = read("name,Technology,replicas,cpu,memory\na,Redis,2-4,1,1Gi");
    expect([rows[0]?.profile, errors, warnings]).toEqual(["", [], [expect.stringMatching(/"Redis".*range/)]]);
  });
});

describe("a row without a profile", () => {
  it.each([
    ["x,,,5m", "rpo", false],
    ["x,Zope,,5m", "rpo", false],
    ["x,Java,,5m", undefined, false],
    ["x,stateless,,5m", undefined, false],
    ["x,,z,5m", undefined, true],
    ["x,,,", undefined, true],
    ["postgres-exporter,,,5m", undefined, true],
    ["DB連携バッチ,Python,,", undefined, true],
    ["kafka,Java,,", "name", false],
    ["orders-db,应用,,", "name", false],
    ["x,Web,,5m", undefined, false],
    ["ES集群,,z,", "name", false],
    ["SQLPRD01,,z,", "name", false],
    ["订单库,,,", "name", false],
    ["订单库,Java,,", undefined, false],
    ["订单库,,z,", undefined, true],
  ])(
    "that is called and has the cells %s is a store by its %s, or may be one: %s",
    (row, guessedFrom, mayBeStore) => {
      const { rows } = read(
        withAmounts("name,Technology,calls,RPO", `web,,${row.split(",")[0]},0`, row, "z,,,"),
      );
      expect(rows.slice(0, 2)).toMatchObject([
        { profile: "", mayBeStore: false },
        { guessedFrom, mayBeStore },
      ]);
    },
  );

  it("may be a store if its name says so, despite a range of replicas", () =>
    expect(read("name,replicas,cpu,memory\nkafka,2-4,1,1Gi").rows).toMatchObject([
      { profile: "", mayBeStore: true },
    ]));
});

it.each([
  "Recovery Time Objective,Recovery Point Objective",
  "Recovery time,Max data loss",
  "Wiederanlaufzeit,Max. Datenverlust",
  "目標復旧時間,目標復旧時点",
  "DIMA,PDMA",
])("reads the objectives under %s", (headers) =>
  expect(read(withAmounts(`name,${headers}`, "a,15m,0")).rows[0]?.objectives).toEqual({ rto: 900e6, rpo: 0 }),
);

it.each([
  ["Hersteltijd,Verlies (min),Port", "2-4 uur,5,80", ["Hersteltijd", "Verlies (min)"]],
  ["RTO,Verlies,CPU limit", "1h,0:05:00,500m", ["Verlies"]],
  ["RTO,RPO,Timeout", "1h,0,30s", []],
])("finds the unused columns of durations among %s", (headers, cells, expected) =>
  expect(read(withAmounts(`name,${headers}`, `a,${cells}`)).unusedDurations).toEqual(expected),
);

it.each([
  ["None", true],
  ["无", true],
  ["N/A", false],
  ["対象外", false],
])("takes an RPO of %s for unclear: %s", (cell, isUnclear) =>
  expect(read(withAmounts("name,RPO", `a,${cell}`)).rows[0]?.unreadObjectives).toMatchObject(
    isUnclear ? [{ isUnclear }] : [],
  ),
);

it.each([
  ["b", [{ to: "default/b" }]],
  ["SAP", []],
  ["a", []],
])("reads French units, and German dependencies such as %s if they are other rows", (cell, calls) =>
  expect(read(`name,pods,cpu,RAM (Go),RTO,Abhängigkeiten\na,1,1,2,1 j,${cell}\nb,1,1,2,,`)).toMatchObject({
    rows: [{ memoryBytes: 2 ** 31, objectives: { rto: 86_400e6 }, calls }, {}],
    errors: [],
  }),
);

describe("two columns for one objective", () => {
  it.each([
    ["服务名称,副本数,资源,,同城灾备,,异地灾备,", "服务名称,副本数,CPU,内存,RTO,RPO,RTO,RPO"],
    ["服务名称,副本数,资源,,同城灾备,,异地灾备,", ",,CPU,内存,RTO,RPO,RTO,RPO"],
    ["name,pods,cpu,memory,High availability,,DR,", "name,pods,cpu,memory,RTO,RPO,RTO,RPO"],
    ["name,pods,cpu,memory,HA,,Disaster recovery,", ",,,,RTO,RPO,RTO,RPO"],
  ])("are told apart by %s above %s", (upper, lower) =>
    expect(read(`Title\n${upper}\n${lower}\na,3,1,1Gi,5s,0,2h,1m`)).toMatchObject({
      rows: [{ objectives: { localRto: 5e6, localRpo: 0, rto: 7200e6, rpo: 60e6 } }],
      errors: [],
      warnings: [],
    }),
  );

  it("give the stricter value otherwise", () =>
    expect(read(withAmounts("name,RTO,RTO (min)", "a,1h,5", "b,1m,5", "c,,5"))).toMatchObject({
      rows: [300e6, 60e6, 300e6].map((rto) => ({ objectives: { rto } })),
      errors: [],
      warnings: [expect.stringContaining("Local RTO")],
    }));
});

it.each([
  ["Start-up (mm:ss)", "01:30", []],
  ["Start-up (min)", "1:30", []],
  ["Start-up", "1:30", [expect.stringContaining("mm:ss")]],
])("reads a start-up time with one colon only if its header says how: %s", (header, cell, expected) => {
  const { rows, errors } = read(withAmounts(`name,${header}`, `a,${cell}`));
  expect([errors, rows[0]?.startupUs === 90e6]).toEqual([expected, expected.length === 0]);
});

describe("a column of environments", () => {
  const table = (production: string): string =>
    `name,Environment,replicas,cpu,memory,Notes\na,test,1,1,1Gi,"two\nlines"\na,${production},5,1,1Gi,\nb,,2,1,1Gi,`;
  const replicasOf = ({ rows }: ReturnType<typeof read>) => rows.map(({ replicas }) => replicas);

  it.each(["Prod", "生产环境"])("gives the rows of %s, and says so", (production) => {
    const result = read(table(production));
    expect([replicasOf(result), result.errors]).toEqual([[5, 2], []]);
    expect(result.warnings[0]).toMatch(/test; --environment/);
  });

  it("gives the rows that --environment names", () => {
    expect(replicasOf(read(table("prod"), { environment: "Test" }))).toEqual([1, 2]);
    expect(read(table("prod"), { environment: "qa" }).errors).toEqual([
      expect.stringMatching(/test, prod.*qa/),
    ]);
  });

  it.each(["pre-prod", "预生产"])("needs a choice between test and %s", (other) => {
    expect(read(table(other)).errors).toEqual([expect.stringContaining("--environment")]);
  });

  it("leaves all rows if their names differ", () => {
    expect(read(withAmounts("name,env", "a,prod", "a-test,test"))).toMatchObject({
      names: ["a", "a-test"],
      warnings: [expect.stringMatching(/"prod".*--environment/)],
    });
  });
});

it.each(["Calls (comma separated)", "Depends on (one per line)", "依赖（多个用逗号分隔）"])(
  "reads the calls under %s",
  (header) => {
    const { rows } = read(withAmounts(`name,${header}`, "web,api", "api,"));
    expect(rows[0]?.calls).toMatchObject([{ to: "default/api" }]);
  },
);
