/** Published traces, by rows in their own schemas: what becomes a task, and which rows are named as bad. */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.js";
import { formatProblem, Problems } from "../../src/kube/read/problems.js";
import { RowProblems, type TraceFormat, type TraceTask } from "../../src/kube/traces/format.js";
import { TRACE_FORMATS } from "../../src/kube/traces/formats.js";
import { generateArrivals } from "../../src/kube/traces/generators.js";
import { LineFeeder } from "../../src/kube/traces/lines.js";
import { readTasks, TASKS_HEADER, taskArrivals, taskLine } from "../../src/kube/traces/tasks.js";

interface Read {
  readonly tasks: readonly TraceTask[];
  readonly bad: readonly string[];
}

function read(name: string, rows: string, types?: string): Read {
  const format = TRACE_FORMATS.find((one) => one.name === name) as TraceFormat;
  const tasks: TraceTask[] = [];
  const problems = new RowProblems();
  const machine = { cpuMilli: 10_000, memoryMib: 1_000 };
  const context = { machine, rows: problems, emit: (task: TraceTask) => tasks.push(task) };
  const play = (text: string, file: string, table: ReturnType<TraceFormat["read"]>): void => {
    const feeder = new LineFeeder(file, problems, table.line);
    feeder.write(new TextEncoder().encode(text.trim()));
    feeder.end();
    table.end();
  };
  const [first, table] =
    types === undefined ? [undefined, format.read(context)] : (format.types?.read(context) ?? []);
  if (first !== undefined) play(types ?? "", "types", first);
  if (table !== undefined) play(rows, "rows", table);
  return { tasks, bad: problems.kept.map(formatProblem) };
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

describe("Google's cell of 2011", () => {
  // time, missing info, job, task, machine, event, user, class, priority, CPU, memory, disk, different machines
  const event = (seconds: number, job: number, type: number, request = "0.1,0.2"): string =>
    `${(600 + seconds) * 1e6},,${job},0,,${type},u,1,2,${request},0.0001,0`;

  it("makes a task of its events, an evicted one with all the time that it ran", () => {
    const rows = [
      event(1, 7, 0),
      event(2, 7, 1),
      event(12, 7, 2), // evicted after 10 s
      event(13, 7, 0),
      event(20, 7, 1),
      event(21, 8, 0),
      event(25, 7, 4), // finished after 5 more
      event(26, 8, 5), // killed before it ran
      event(30, 9, 0, ","),
      event(31, 9, 1, ","),
      event(32, 6, 4), // its beginning is not in the trace
    ];
    expect(read("google-2011", rows.join("\n"))).toEqual({
      tasks: [
        task({ atSeconds: 1, seconds: 15, cpuMilli: 1000, memoryMib: 200, priority: 2 }),
        task({ atSeconds: 30, seconds: undefined, priority: 2 }),
      ],
      bad: [],
    });
  });

  it("names bad rows by file, line, column and value", () => {
    const rows = [event(1, 7, 0), event(2, 7, 9), "1,2,3", event(3, 7, 0).replace("0.2", "much")];
    expect(read("google-2011", rows.join("\n")).bad).toEqual([
      'rows:2: event type: expected an event from 0 to 8, got "9"',
      "rows:3: expected 13 columns, got 3",
      'rows:4: memory request: expected a number of at least 0, got "much"',
    ]);
  });
});

describe("Google's cells of 2019", () => {
  const wanted = [task({ atSeconds: 0, seconds: 60, cpuMilli: 500, memoryMib: 250, priority: 103 })];

  it("are read as a table with a header", () => {
    const rows = `time,type,collection_id,collection_type,priority,instance_index,resource_request.cpus,resource_request.memory
0,0,5,0,103,3,0.05,0.25
0,1,5,0,103,3,0.05,0.25
600000000,3,5,0,103,3,0.05,0.25
610000000,3,6,1,103,0,0.5,0.5
660000000,6,5,0,103,3,0.05,0.25`;
    expect(read("google-2019", rows)).toEqual({ tasks: wanted, bad: [] });
  });

  it("are read as an object a line", () => {
    const row = (time: number, type: number): string =>
      JSON.stringify({
        time: String(time),
        type: String(type),
        collection_id: "5",
        instance_index: "3",
        priority: "103",
        resource_request: { cpus: 0.05, memory: 0.25 },
      });
    expect(read("google-2019", [row(0, 0), row(6e8, 3), row(6.6e8, 6)].join("\n")).tasks).toEqual(wanted);
  });
});

describe("Alibaba's batch tasks of 2018", () => {
  it("have cores by the hundred, memory by the hundredth, and as many pods as instances", () => {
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
    expect(bad).toEqual(['rows:3: instance_num: expected a number of at least 0, got "\\"4"']);
  });
});

describe("Azure's machines for packing", () => {
  const types = `id,vmTypeId,machineId,core,memory,hdd,ssd,nic
0,7,1,0.5,0.25,,0.1,0.1
1,7,2,0.4,0.2,,0.1,0.1`;

  it("take shares of a machine by their type, from day to day", () => {
    const rows = `vmId,tenantId,vmTypeId,priority,starttime,endtime
0,1,7,0,-3.5,0.5
1,1,7,1,1,
2,1,8,1,1,2`;
    expect(read("azure-packing", rows, types)).toEqual({
      tasks: [
        task({ atSeconds: 0, seconds: 43_200, cpuMilli: 5000, memoryMib: 250, priority: 1 }),
        task({ atSeconds: 86_400, seconds: undefined, cpuMilli: 5000, memoryMib: 250 }),
      ],
      bad: ['rows:4: vmTypeId: expected a type of the table vmType, got "8"'],
    });
  });
});

describe("the Standard Workload Format", () => {
  it("makes pods of a job's processors, no larger than a machine", () => {
    const rows = `; MaxNodes: 128
  1  0  5  60  4 -1 2048  4  100 -1 1 1 1 -1 1 -1 -1 -1
  2 10  5  30 25 -1   -1 -1  100 -1 1 1 1 -1 1 -1 -1 -1
  3 20  5  -1 25 -1   -1 -1  100 -1 5 1 1 -1 1 -1 -1 -1`;
    expect(read("swf", rows)).toEqual({
      tasks: [
        task({ seconds: 60, cpuMilli: 4000, memoryMib: 8 }),
        task({ atSeconds: 10, seconds: 30, pods: 3, cpuMilli: 10_000 }),
      ],
      bad: [],
    });
  });
});

describe("the table of tasks", () => {
  const tasks = Array.from({ length: 40 }, (_, index) =>
    task({ atSeconds: 40 - index, seconds: index, cpuMilli: 100 + index }),
  );
  const table = new TextEncoder().encode(TASKS_HEADER + tasks.map(taskLine).join(""));

  it("comes back as it was written, in order of arrival, whatever the pieces", () => {
    const problems = new Problems();
    const pieces = Array.from({ length: Math.ceil(table.length / 7) }, (_, index) =>
      table.subarray(7 * index, 7 * index + 7),
    );
    expect(readTasks(pieces, "tasks.csv", problems)).toEqual([...tasks].reverse());
    expect(problems.list()).toEqual([]);
  });

  it("plays the recorded moments with its own tasks, with all in another order, or with drawn ones", () => {
    const played = (order: "recorded" | "shuffled" | "resampled", replication: number) => {
      const spec = taskArrivals("t", readTasks([table], "t", new Problems()), order);
      const arrivals = generateArrivals(spec, new RandomStreams(`r/${replication}`), 1e9);
      expect(arrivals.map(({ atUs }) => atUs / 1e6)).toEqual(tasks.map((_, index) => index + 1));
      return arrivals.map(({ template }) => template);
    };
    const own = tasks.map((_, index) => index);
    expect(played("recorded", 1)).toEqual(own);
    expect(played("shuffled", 1)).not.toEqual(own);
    expect(played("shuffled", 1)).not.toEqual(played("shuffled", 2));
    expect([...played("shuffled", 1)].sort((a, b) => a - b)).toEqual(own);
    expect(new Set(played("resampled", 1)).size).toBeLessThan(40);
    expect(played("resampled", 1)).not.toEqual(played("resampled", 2));
  });

  it("cuts lines of any system, and the last one without an end", () => {
    const lines: string[] = [];
    const rows = new RowProblems();
    const feeder = new LineFeeder("f", rows, (line) => {
      lines.push(line);
      rows.bad("", "seen");
    });
    for (const text of ["\ufeffa\r\nb", "c\n\nd"]) feeder.write(new TextEncoder().encode(text));
    feeder.end();
    expect(lines).toEqual(["a", "bc", "d"]);
    expect(rows.kept.map(({ line }) => line)).toEqual([1, 2, 4]);
  });

  it("is read from UTF-16 and with quoted cells", () => {
    const text = new TextDecoder().decode(table).replaceAll(/[^,\n]+/g, '"$&"');
    const problems = new Problems();
    expect(readTasks([Buffer.from(`\ufeff${text}`, "utf16le")], "t", problems)).toEqual([...tasks].reverse());
    expect(problems.list()).toEqual([]);
  });
});
