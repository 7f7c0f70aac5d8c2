import { describe, expect, it } from "vitest";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { named } from "../../../src/scenario/init/name.ts";
import { parseSites } from "../../../src/scenario/init/study/sites.ts";
import { storeIn } from "../../../src/scenario/init/table/databases.ts";
import { readTables } from "../../../src/scenario/init/table/table.ts";

function read(column: string, ...rows: readonly string[]) {
  const lines = rows.map((row) => `1;1;1Gi;${row}`);
  const text = [`replicas;cpu;memory;name;${column}`, ...lines].join("\n");
  const problems = new Problems();
  const table = readTables([{ path: "t.csv", text }], [], problems);
  return { table, messages: new BadInput(problems.list()).lines, hasErrors: problems.hasErrors };
}

describe("A name", () => {
  // Users keep files with these names, so the hashes must never change.
  it.each([
    ["网上银行", "svc-eb020120", "网上银行"],
    ["数据仓库 DB", "db-1459b90a", "数据仓库 DB"],
    ["订单服务 (order-svc)", "order-svc", "订单服务"],
    ["order-svc（订单服务）", "order-svc", "订单服务"],
    ["Łódź Søk Kapı", "lodz-sok-kapi", "Łódź Søk Kapı"],
    ["Payment (eu)", "payment-eu", "Payment (eu)"],
  ])("%s becomes %s", (text, name, label) => expect(named(text, "svc")).toEqual({ name, label }));

  it.each(["订单 (v2)", "C# API", "<b>x</b>", "1号线", "Ελλάδα", "a".repeat(200), "x\u001b[31m\n\u202e名"])(
    "%j gets a valid name with a hash, and a display name of one line",
    (text) => {
      const { name = "", label = "" } = named(text, "svc") ?? {};
      expect(name).toMatch(/^[a-z][a-z\d-]{0,30}-[\da-f]{8}$/);
      expect(label).toMatch(/^[^\p{Cc}\u202e]{1,80}$/u);
    },
  );

  it.each(["#REF!", "#N/A", "???", "API??", "\ufffd单", "!"])("is not made of %j", (text) =>
    expect(named(text, "svc")).toBeUndefined(),
  );

  it("differs for rows that would share one, in any order, and their calls find them", () => {
    const rows = ["C API;", "C++ API;", "订单 (x1);", "支付 (x1);", "web;C++ API、订单，c-api"];
    const namesOf = (some: readonly string[]) => read("calls", ...some).table.map(({ name }) => name);
    const names = namesOf(rows);
    expect(new Set(names).size).toBe(5);
    expect(names[0]).toBe("c-api");
    expect(namesOf(rows.toReversed())).toEqual(names.toReversed());
    expect(read("calls", ...rows).table[4]?.calls).toEqual(
      [1, 2, 0].map((row) => ({ to: `default/${names[row]}` })),
    );
  });

  it("is refused twice in a table, whatever its width", () =>
    expect(read("calls", "CRM系统;", "ＣＲＭ 系统;").messages).toEqual([expect.stringContaining("line 2")]));

  it("comes from the column of display names, which calls may use", () => {
    const { table } = read("Display name;namespace;calls", "pay;支付;金融;", "web;;;支付：30％");
    const namespace = table[0]?.namespace;
    expect(table.map(({ displayNames }) => displayNames)).toEqual([
      { [`service/${namespace}/pay`]: "支付", [`namespace/${namespace}`]: "金融" },
      {},
    ]);
    expect(table[1]?.calls).toEqual([{ to: `${namespace}/pay`, fraction: "30%" }]);
  });

  it("of a site or a centre may be Chinese too", () =>
    expect(parseSites(["北京＝亦庄，顺义 (sy)"])).toEqual([
      {
        name: "site-f4ee6828",
        centres: ["dc-b5ca2be6", "sy"],
        displayNames: { "site/site-f4ee6828": "北京", "centre/dc-b5ca2be6": "亦庄", "centre/sy": "顺义" },
      },
    ]));
});

describe("A row without a profile", () => {
  it.each<readonly [string, string | undefined]>([
    ["PostgreSQL 16", "patroni"],
    ["orders-db", "patroni"],
    ["Orders DB (MySQL)", "mysql-replication"],
    ["订单数据库", "patroni"],
    ["Redis缓存", "redis-sentinel"],
    ["kafka", "kafka"],
    ...[
      "订单库",
      "消息队列",
      "Kundedatabase",
      "Kunddatabas",
      "Kundendatenbank",
      "Baza danych",
      "База данных",
      "БД клиентов",
      "顧客データベース",
    ].map((name) => [name, "patroni"] as const),
    ...[
      "postgres-exporter",
      "redis-commander",
      "db-migrator",
      "kafka-connect",
      "数据库监控",
      "Orders (PostgreSQL)",
      "vault",
      "仓库",
      "库存",
      "知识库",
      "代码库",
      "База знаний",
      "feedback",
    ].map((name) => [name, undefined] as const),
  ])("named %s gets the profile %s", (name, profile) => expect(storeIn(name)?.profile).toBe(profile));

  it("is no store if it says so, and keeps a stated profile", () => {
    const { table } = read("profile", "postgres;", "redis;stateless", "mysql;galera");
    expect(table.map(({ profile, guessedFrom }) => [profile, guessedFrom !== undefined])).toEqual([
      ["patroni", true],
      ["", false],
      ["galera", false],
    ]);
  });
});

describe("An objective in a cell", () => {
  it.each([
    ["RTO", "4 hours", { rto: 14_400e6 }],
    ["RPO", "0", { rpo: 0 }],
    ["Local RTO (min)", "1,5", { localRto: 90e6 }],
    ["RTO wymagane", "15 min", { rto: 900e6 }],
    ["RPO (node or centre)", "≤ 1h 30m", { localRpo: 5400e6 }],
    ["RTO (h)", "0:15:00", { rto: 900e6 }],
    ["RTO", "n/a", {}],
    ["RTO (мин)", "15", { rto: 900e6 }],
  ])("below %s is read from %s", (header, cell, objectives) =>
    expect(read(header, `web;${cell}`)).toMatchObject({ table: [{ objectives }], messages: [] }),
  );

  it.each(["Gold", "30", "2-4h", "1,000s", "-5m"])(
    "is left to the study if it is %s, with one warning",
    (cell) =>
      expect(read("RTO", `a;${cell}`, `b;${cell}`)).toMatchObject({
        table: [{ objectives: {} }, { objectives: {} }],
        messages: [expect.stringContaining(cell)],
        hasErrors: false,
      }),
  );
});
