/** Tests the trace importers with rows in each trace's own schema. */

import { describe, expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { readTextParts } from "../../src/kube/read/text-parts.ts";
import { RowProblems, type TraceFormat, type TraceTask } from "../../src/kube/traces/format.ts";
import { TRACE_FORMATS } from "../../src/kube/traces/formats.ts";
import { generateArrivals } from "../../src/kube/traces/generators.ts";
import { LineFeeder } from "../../src/kube/traces/lines.ts";
import { readTasks, TASKS_HEADER, taskArrivals, taskLine } from "../../src/kube/traces/tasks.ts";
import { expectProblems } from "./helpers.ts";

interface Read {
  readonly tasks: readonly TraceTask[];
  readonly bad: readonly Problem[];
}

function read(name: string, rows: string, types?: string): Read {
  const format = TRACE_FORMATS.find((one) => one.name === name) as TraceFormat;
  const tasks: TraceTask[] = [];
  const problems = new RowProblems();
  const machine = { cpuMilli: 10_000, memoryMib: 1_000 };
  const context = { machine, rows: problems, emit: (task: TraceTask) => tasks.push(task) };
  const feed = (text: string, file: string, table: ReturnType<TraceFormat["read"]>): void => {
    const feeder = new LineFeeder(file, problems, table.line);
    feeder.write(new TextEncoder().encode(text.trim()));
    feeder.end();
    table.end();
  };
  const [first, table] =
    types === undefined ? [undefined, format.read(context)] : (format.types?.read(context) ?? []);
  if (first !== undefined) feed(types ?? "", "types", first);
  if (table !== undefined) feed(rows, "rows", table);
  return {
    tasks,
    bad: [...problems.kept, ...(problems.refusal ? [problems.refusal] : [])],
  };
}

const task = (more: Partial<TraceTask>): TraceTask => ({
  atSeconds: 0,
  seconds: 0,
  pods: 1,
  cpuMilli: 0,
  memoryMib: 0,
  priority: 0,
  ...more,
});

describe("The Google 2011 importer", () => {
  // Builds a row of the trace's task events table. The columns are time, missing info, job, task, machine,
  // event type, user, scheduling class, priority, CPU, memory, disk and the different-machines flag.
  const event = (seconds: number, job: number, type: number, request = "0.1,0.2"): string =>
    `${(600 + seconds) * 1e6},,${job},0,,${type},u,1,2,${request},0.0001,0`;

  it("builds tasks from events, and adds up the running time of an evicted task", () => {
    const rows = [
      event(1, 7, 0),
      event(2, 7, 1),
      event(12, 7, 2), // Job 7 is evicted after running for 10 s.
      event(13, 7, 0),
      event(20, 7, 1),
      event(21, 8, 0),
      event(25, 7, 4), // Job 7 finishes after running for another 5 s.
      event(26, 8, 5), // Job 8 is killed before it has run.
      event(30, 9, 0, ","),
      event(31, 9, 1, ","),
      event(32, 6, 4), // Job 6 finishes, but its start is not in the trace.
    ];
    expect(read("google-2011", rows.join("\n"))).toEqual({
      tasks: [
        task({ atSeconds: 1, seconds: 15, cpuMilli: 1000, memoryMib: 200, priority: 2 }),
        task({ atSeconds: 30, seconds: undefined, priority: 2 }),
      ],
      bad: [],
    });
  });

  it("uses the latest requests, and gives no end to a task that ends after the trace", () => {
    const afterTrace = event(0, 7, 5).replace("600000000", "9223372036854775807");
    const rows = [event(1, 7, 0, ","), event(2, 7, 1, ","), event(3, 7, 8, "0.3,0.4"), afterTrace];
    expect(read("google-2011", rows.join("\n")).tasks).toEqual([
      task({ atSeconds: 1, seconds: undefined, cpuMilli: 3000, memoryMib: 400, priority: 2 }),
    ]);
  });

  it("refuses a task's events in any order but that of time", () => {
    const events = [event(1, 7, 0), event(2, 7, 1), event(9, 7, 4)];
    for (const order of ["021", "102", "120", "201", "210"]) {
      const { bad, tasks } = read("google-2011", [...order].map((index) => events[Number(index)]).join("\n"));
      expect(bad, `${order} gave ${JSON.stringify(tasks)}`).toMatchObject([{ severity: "error" }]);
      expect(bad[0]?.message).toMatchSnapshot(order);
    }
  });

  it("accepts rows that are sorted by task and then by time", () => {
    const rows = [7, 8].flatMap((job) => [event(1, job, 0), event(2, job, 1), event(9, job, 4)]);
    expect(read("google-2011", rows.join("\n"))).toMatchObject({
      tasks: [{ seconds: 7 }, { seconds: 7 }],
      bad: [],
    });
  });

  it("reports invalid rows with file, line, column and value", () => {
    const rows = [event(1, 7, 0), event(2, 7, 9), "1,2,3", event(3, 7, 0).replace("0.2", "much")];
    expectProblems(read("google-2011", rows.join("\n")).bad, [
      "rows:2 error event type = 9",
      "rows:3 error",
      "rows:4 error memory request = much",
    ]);
  });
});

describe("The Google 2019 importer", () => {
  const expected = [task({ atSeconds: 0, seconds: 60, cpuMilli: 500, memoryMib: 250, priority: 103 })];

  it("reads CSV with a header", () => {
    const rows = `time,type,collection_id,collection_type,priority,instance_index,resource_request.cpus,resource_request.memory
0,0,5,0,103,3,0.05,0.25
0,1,5,0,103,3,0.05,0.25
600000000,3,5,0,103,3,0.05,0.25
610000000,3,6,1,103,0,0.5,0.5
660000000,6,5,0,103,3,0.05,0.25`;
    for (const ending of ["\n", "\r\n", "\r"])
      expect(read("google-2019", rows.replaceAll("\n", ending))).toEqual({ tasks: expected, bad: [] });
  });

  it("reads JSON Lines", () => {
    const row = (time: number, type: number): string =>
      JSON.stringify({
        time: String(time),
        type: String(type),
        collection_id: "5",
        instance_index: "3",
        priority: "103",
        resource_request: { cpus: 0.05, memory: 0.25 },
      });
    expect(read("google-2019", [row(0, 0), row(6e8, 3), row(6.6e8, 6)].join("\n")).tasks).toEqual(expected);
  });
});

describe("The Alibaba 2018 importer", () => {
  it("reads CPU in hundredths of a core and memory in percent, and creates one pod per instance", () => {
    const rows = `M1,3,j_1,1,Terminated,100,160,50.0,0.5
task_x,1,j_2,1,Running,200,0,100.0,0.4`;
    expect(read("alibaba-2018", rows)).toEqual({
      tasks: [
        task({ atSeconds: 100, seconds: 60, pods: 3, cpuMilli: 500, memoryMib: 5 }),
        task({ atSeconds: 200, seconds: undefined, cpuMilli: 1000, memoryMib: 4 }),
      ],
      bad: [],
    });
  });
});

describe("an invalid memory size in the Alibaba trace", () => {
  it.each(["-1", "101"])("requests no memory: %s", (size) => {
    const { tasks, bad } = read("alibaba-2018", `M1,1,j_1,1,Terminated,100,160,50,${size}`);
    expect({ memoryMib: tasks[0]?.memoryMib, bad }).toEqual({ memoryMib: 0, bad: [] });
  });
});

describe("quotes in a trace", () => {
  const row = (name: string, pods = "3"): string => `${name},${pods},j_1,1,Terminated,100,160,50.0,0.5`;

  it("can enclose separators and other quotes", () => {
    const { tasks, bad } = read("alibaba-2018", [row('"a,b"'), row('"c ""d"""', '"4"')].join("\n"));
    expect({ pods: tasks.map(({ pods }) => pods), bad }).toEqual({ pods: [3, 4], bad: [] });
  });

  it("affect only their own line if they are not closed", () => {
    const { tasks, bad } = read(
      "alibaba-2018",
      [row('"a'), row('b"'), row("c", '"4'), row('"d,e"')].join("\n"),
    );
    expect(tasks).toHaveLength(3);
    expect(bad).toMatchObject([{ line: 3, path: "instance_num", value: '"4' }]);
  });
});

describe("The Azure packing importer", () => {
  const types = `id,vmTypeId,machineId,core,memory,hdd,ssd,nic
0,7,1,0.5,0.25,,0.1,0.1
1,7,2,0.4,0.2,,0.1,0.1`;

  it("sizes pods by their VM type and reads times in days", () => {
    const rows = `vmId,tenantId,vmTypeId,priority,starttime,endtime
0,1,7,0,-3.5,0.5
1,1,7,1,1,
2,1,8,1,1,2`;
    const { tasks, bad } = read("azure-packing", rows, types);
    expect(tasks).toEqual([
      task({ atSeconds: 0, seconds: 43_200, cpuMilli: 5000, memoryMib: 250, priority: 1 }),
      task({ atSeconds: 86_400, seconds: undefined, cpuMilli: 5000, memoryMib: 250 }),
    ]);
    expectProblems(bad, ["rows:4 error vmTypeId = 8"]);
  });
});

describe("The Standard Workload Format importer", () => {
  const record = (id: number, at: number, run: number, status: number): string =>
    `${id} ${at} 5 ${run} 2 -1 -1 -1 -1 -1 ${status} -1 1 -1 1 -1 -1 -1`;
  const runTimes = (...rows: string[]) => read("swf", rows.join("\r\n")).tasks.map(({ seconds }) => seconds);

  it("gives a job one pod for each processor, and keeps its number, user and requested time", () => {
    const rows = `; MaxNodes: 128
  1  0  5  60  8 -1 2048  4  100 -1 1 7 1 -1 1 -1 -1 -1
  2 10  5  30 25 -1   -1 -1   -1 -1 0 -1 1 -1 1 -1 -1 -1`;
    const first = { id: "1", user: "7", requestedSeconds: 100 };
    const second = { id: "2", user: undefined, requestedSeconds: undefined };
    expect(read("swf", rows)).toEqual({
      tasks: [
        task({ seconds: 60, pods: 4, cpuMilli: 1000, memoryMib: 2, job: first }),
        task({ atSeconds: 10, seconds: 30, pods: 25, cpuMilli: 1000, job: second }),
      ],
      bad: [],
    });
  });

  it("keeps a job that ran, whatever its status, and leaves out one that did not", () => {
    const rows = [record(1, 0, 10, -1), record(2, 0, 0, 0), record(3, 0, 30, 5), record(4, 0, -1, 5)];
    expect(runTimes(...rows)).toEqual([10, 0, 30]);
  });

  it("counts the partial executions of a job once", () => {
    const parts = [record(1, 0, 10, 2), record(1, -1, 20, 2), record(1, -1, 30, 3)];
    expect(runTimes(...parts, record(2, 5, 7, 1))).toEqual([60, 7]);
    expect(runTimes(record(1, 0, 61, 1), ...parts)).toEqual([61]);
    expect(runTimes("; Preemption: Double", ...parts, record(1, 0, 61, 1))).toEqual([61]);
  });
});

describe("tasks.csv", () => {
  const tasks = Array.from({ length: 40 }, (_, index) =>
    task({ atSeconds: 40 - index, seconds: index, cpuMilli: 100 + index }),
  );
  const table = TASKS_HEADER + tasks.map(taskLine).join("");

  it("is read back as written, sorted by arrival time", () => {
    const problems = new Problems();
    expect(readTasks(table, "tasks.csv", problems)).toEqual([...tasks].reverse());
    expect(problems.list()).toEqual([]);
  });

  it.each(["\n", "\r\n", "\r"])(
    "gives the same tasks and line numbers in parts of any size: %j",
    (ending) => {
      const bytes = new TextEncoder().encode(`${table}1,x,1,1,1,0\n`.replaceAll("\n", ending));
      for (const size of [2, 7, 64]) {
        const chunks = Array.from({ length: bytes.length / size + 1 }, (_, i) =>
          bytes.subarray(i * size, (i + 1) * size),
        );
        const from = { readFile: () => undefined, list: () => undefined, readChunks: () => chunks };
        const parts = [...(readTextParts("t", from, 100) ?? [])];
        const problems = new Problems();
        expect(parts.length).toBeGreaterThan(3);
        expect(readTasks(parts, "t", problems, 5)).toEqual([...tasks].reverse().slice(0, 5));
        expect(problems.list().map(({ line }) => line)).toEqual([42]);
      }
    },
  );

  it("is replayed at the recorded times with recorded, shuffled or resampled tasks", () => {
    const replayed = (order: "recorded" | "shuffled" | "resampled", replication: number) => {
      const spec = taskArrivals("t", readTasks(table, "t", new Problems()), order);
      const arrivals = generateArrivals(spec, new RandomStreams(`r/${replication}`), 1e9);
      expect(arrivals.map(({ atUs }) => atUs / 1e6)).toEqual(tasks.map((_, index) => index + 1));
      return arrivals.map(({ template }) => template);
    };
    const recordedOrder = tasks.map((_, index) => index);
    expect(replayed("recorded", 1)).toEqual(recordedOrder);
    expect(replayed("shuffled", 1)).not.toEqual(recordedOrder);
    expect(replayed("shuffled", 1)).not.toEqual(replayed("shuffled", 2));
    expect([...replayed("shuffled", 1)].sort((a, b) => a - b)).toEqual(recordedOrder);
    expect(new Set(replayed("resampled", 1)).size).toBeLessThan(40);
    expect(replayed("resampled", 1)).not.toEqual(replayed("resampled", 2));
  });

  it("is split at LF and CRLF, and may lack a final line ending", () => {
    const lines: string[] = [];
    const rows = new RowProblems();
    const feeder = new LineFeeder("f", rows, (line) => {
      lines.push(line);
      rows.bad("", "seen");
    });
    for (const text of ["\ufeffa\r", "\nb", "c\n\nd"]) feeder.write(new TextEncoder().encode(text));
    feeder.end();
    expect(lines).toEqual(["a", "bc", "d"]);
    expect(rows.kept.map(({ line }) => line)).toEqual([1, 2, 4]);
  });

  it("is read with a byte-order mark and quoted cells", () => {
    const text = table.replaceAll(/[^,\n]+/g, '"$&"');
    const problems = new Problems();
    expect(readTasks(`\ufeff${text}`, "t", problems)).toEqual([...tasks].reverse());
    expect(problems.list()).toEqual([]);
  });
});
