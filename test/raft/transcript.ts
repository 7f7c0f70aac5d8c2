/**
 * Runs data-driven Raft tests. In a transcript, a line that starts with ">" is a command, and a line that
 * starts with "#" is a comment. Indented lines are the output of the preceding command, which
 * {@link runTranscript} regenerates. A command after ">>" runs without output. The commands are:
 *
 *   disk 2 term 4 log 1 1 4 commit 1    sets member 2's initial disk; must come before "group"
 *   group 1 2 3 learners=4 pre-vote=no  starts the members; see {@link OPTIONS}
 *   add 4                               starts a new member with an empty disk
 *   campaign 1                          makes member 1 campaign
 *   tick 1 10                           ticks member 1 ten times
 *   propose 1 42 43                     proposes two entries on member 1
 *   read 1 7                            requests a read with context 7 on member 1
 *   transfer 1 2                        asks member 1 to transfer leadership to member 2
 *   forget 2                            makes member 2 forget its leader
 *   unreachable 1 3                     reports to member 1 that member 3 is unreachable
 *   change 1 auto +4 ~5 -1              adds voter 4 and learner 5 and removes 1 (auto, implicit, explicit)
 *   leave 1                             proposes leaving the joint configuration
 *   snapshot 1 5 3                      takes a snapshot at index 5 and compacts through 3 (default: 5)
 *   received 1 3, failed 1 3            reports to member 1 the outcome of its snapshot for member 3
 *   deliver 3 [AppendEntries [1]]       delivers messages to member 3, optionally by type and count
 *   drop 3 [AppendEntries [1]]          drops those messages instead
 *   settle [1 2]                        delivers messages (between these members) until none is left
 *   hold 1                              stops member 1's fsyncs from completing
 *   sync 1 [2]                          completes all of member 1's pending writes, or the first two
 *   crash 1, restart 1                  crashes or restarts member 1
 *   isolate 3, heal                     partitions member 3 from the others, or ends all partitions
 *   status, logs, progress 1            prints the members, their logs, or leader 1's progress
 */
import { assert } from "../../src/base/assert.ts";
import { describeConfiguration } from "../../src/raft/configuration.ts";
import type { Effects } from "../../src/raft/host.ts";
import type { Message } from "../../src/raft/messages.ts";
import type { RaftNode } from "../../src/raft/node.ts";
import {
  type ConfigurationChange,
  type DurableImage,
  LEAVE_JOINT,
  type MemberId,
  NONE,
} from "../../src/raft/state.ts";
import { disk, Group, type GroupOptions } from "./group.ts";

const INDENT = "    ";

/** Runs the commands in a transcript and returns it with freshly generated output. */
export function runTranscript(text: string): string {
  const runner = new TranscriptRunner();
  const lines: string[] = [];
  for (const line of text.trimEnd().split("\n")) {
    if (line.startsWith(INDENT)) continue;
    lines.push(line);
    if (line.startsWith(">>")) runner.run(line.slice(2).trim());
    else if (line.startsWith(">"))
      lines.push(...runner.run(line.slice(1).trim()).map((stateOf) => INDENT + stateOf));
  }
  return `${lines.join("\n")}\n`;
}

const OPTIONS: Readonly<Record<string, (value: string) => GroupOptions>> = {
  "pre-vote": (value) => ({ preVote: value === "yes" }),
  "check-quorum": (value) => ({ checkQuorum: value === "yes" }),
  window: (value) => ({ inflightMessagesMax: Number(value) }),
  "entries-per-message": (value) => ({ entriesPerMessageMax: Number(value) }),
  reads: (value) => ({ readOnlyOption: value === "lease-based" ? "lease-based" : "safe" }),
  "step-down-on-removal": (value) => ({ stepDownOnRemoval: value === "yes" }),
  "checks-changes": (value) => ({ checksConfigurationChanges: value === "yes" }),
  "applies-stable-only": (value) => ({ appliesStableOnly: value === "yes" }),
  learners: (value) => ({ learners: value.split(",").map(Number) }),
};

/** A member's state as of the last output. The transcript prints only what has changed since then. */
interface ReportedState {
  readonly role: RaftNode["role"];
  readonly term: number;
  readonly votedFor: MemberId;
  readonly leader: MemberId;
  readonly log: string;
  readonly configuration: string;
}

class TranscriptRunner {
  #group: Group | undefined;
  readonly #disks: Record<MemberId, DurableImage> = {};
  readonly #reported = new Map<MemberId, ReportedState>();
  #lines: string[] = [];
  /** The indentation of output lines, which increases during a delivery. */
  #indent = "";

  run(command: string): string[] {
    this.#lines = [];
    this.#indent = "";
    const [verb = "", ...words] = command.split(/\s+/);
    const before = new Set(this.#group?.network);
    this.#execute(verb, words);
    this.#indent = "";
    const sent = this.#group?.network.filter((message) => !before.has(message)) ?? [];
    const texts = sent.map(messageText);
    const distinct = new Set(texts);
    for (const text of distinct) {
      const times = texts.filter((other) => other === text).length;
      this.#lines.push(`in flight: ${text}${times > 1 ? ` (${times} times)` : ""}`);
    }
    return this.#lines.length > 0 ? this.#lines : ["nothing happens"];
  }

  get #started(): Group {
    assert(this.#group !== undefined, "no group yet");
    return this.#group;
  }

  #execute(verb: string, words: readonly string[]): void {
    const numbers = words.map(Number);
    const [id = NONE, ...rest] = numbers;
    const other = rest[0] ?? NONE;
    switch (verb) {
      case "disk":
        this.#prepareDisk(id, words);
        return;
      case "group":
        this.#startGroup(words);
        return;
      case "change":
        this.#started.proposeChange(id, changeOf(words.slice(1)));
        return;
      case "deliver":
      case "drop":
        this.#move(verb, id, words[1], rest[1]);
        return;
      case "settle":
        this.#settle(numbers);
        return;
      case "status":
      case "logs":
        for (const node of this.#started.nodes)
          this.#lines.push(verb === "status" ? statusText(node) : logText(node));
        return;
      case "progress":
        for (const { id: member } of this.#started.nodes) this.#printProgress(id, member);
        return;
      default:
        this.#act(verb, id, other, rest);
    }
  }

  #act(verb: string, id: MemberId, other: MemberId, rest: readonly number[]): void {
    const group = this.#started;
    const actions: Readonly<Record<string, () => void>> = {
      add: () => group.add(id),
      campaign: () => group.campaign(id),
      tick: () => group.tick(id, other === NONE ? 1 : other),
      propose: () => group.propose(id, ...rest),
      read: () => group.readIndex(id, other),
      transfer: () => group.transferLeadership(id, other),
      forget: () => group.forgetLeader(id),
      unreachable: () => group.reportUnreachable(id, other),
      leave: () => group.proposeChange(id, LEAVE_JOINT),
      snapshot: () => group.takeSnapshot(id, other, rest[1]),
      received: () => group.reportSnapshot(id, other, true),
      failed: () => group.reportSnapshot(id, other, false),
      hold: () => group.heldDisks.add(id),
      sync: () =>
        other === NONE ? group.sync(id) : group.persisted(id, group.node(id).durableSequence + other),
      crash: () => group.crash(id),
      restart: () => group.restart(id),
      isolate: () => group.isolate(id),
      heal: () => group.heal(),
    };
    const action = actions[verb];
    assert(action !== undefined, `no command ${verb}`);
    action();
    const silentCommands = ["add", "hold", "crash", "restart", "isolate", "heal"];
    if (verb === "crash") this.#reported.delete(id);
    if (verb === "add" || verb === "restart") this.#reported.set(id, stateOf(group.node(id)));
    if (silentCommands.includes(verb) && this.#lines.length === 0) this.#lines.push("done");
  }

  #prepareDisk(id: MemberId, words: readonly string[]): void {
    const after = (word: string) => {
      const at = words.indexOf(word);
      if (at < 0) return [];
      const next = words.findIndex((one, i) => i > at && Number.isNaN(Number(one)));
      return words.slice(at + 1, next < 0 ? undefined : next).map(Number);
    };
    this.#disks[id] = disk(after("term")[0] ?? 0, after("log"), after("commit")[0] ?? 0);
    this.#lines.push("written");
  }

  #startGroup(words: readonly string[]): void {
    let options: GroupOptions = { disks: this.#disks };
    const members: MemberId[] = [];
    for (const word of words) {
      const [name = "", value] = word.split("=");
      if (value === undefined) members.push(Number(word));
      else options = { ...options, ...(OPTIONS[name]?.(value) ?? assert(false, `no option ${name}`)) };
    }
    const group = new Group(members, options);
    for (const learner of options.learners ?? []) group.add(learner);
    group.onDeliver = (message) => {
      this.#lines.push(messageText(message));
      this.#indent = INDENT;
    };
    group.onStep = (node, effects) => this.#printStep(node, effects);
    group.reportsSnapshots = false;
    this.#group = group;
    for (const node of group.nodes) {
      this.#reported.set(node.id, stateOf(node));
      this.#lines.push(statusText(node));
    }
  }

  #move(verb: "deliver" | "drop", to: MemberId, type: string | undefined, countMax?: number): void {
    const { network } = this.#started;
    const chosen = network
      .filter((message) => message.to === to && (type === undefined || message.type === type))
      .slice(0, countMax);
    for (const message of chosen) {
      network.splice(network.indexOf(message), 1);
      if (verb === "deliver") this.#started.deliver(message);
      else this.#lines.push(`lost: ${messageText(message)}`);
    }
  }

  #settle(among: readonly MemberId[]): void {
    const group = this.#started;
    const isAmong = ({ from, to }: Message) =>
      among.length === 0 || (among.includes(from) && among.includes(to));
    for (let at = group.network.findIndex(isAmong); at >= 0; at = group.network.findIndex(isAmong)) {
      const [message] = group.network.splice(at, 1) as [Message];
      if (group.partitioned.has(`${message.from}>${message.to}`) || !group.isUp(message.to))
        this.#lines.push(`lost: ${messageText(message)}`);
      else group.deliver(message);
    }
  }

  #printProgress(leader: MemberId, member: MemberId): void {
    const progress = this.#started.node(leader).progress(member);
    if (progress === undefined) return;
    const { state, matchIndex, nextIndex, isPaused } = progress;
    if (member === leader) {
      this.#lines.push(`${member}: itself, match ${matchIndex}`);
      return;
    }
    this.#lines.push(
      `${member}: ${state}, match ${matchIndex}, next ${nextIndex}${isPaused ? ", paused" : ""}`,
    );
  }

  #printStep(node: RaftNode, effects: Effects): void {
    const before = this.#reported.get(node.id);
    const now = stateOf(node);
    this.#reported.set(node.id, now);
    const changes = [
      ...(before === undefined ? [] : changesBetween(before, now, node)),
      ...effectTexts(effects),
    ];
    if (changes.length > 0) this.#lines.push(`${this.#indent}${node.id} ${changes.join(", ")}`);
  }
}

function stateOf(node: RaftNode): ReportedState {
  const { role, term, votedFor, leader } = node;
  return {
    role,
    term,
    votedFor,
    leader,
    log: logOf(node),
    configuration: describeConfiguration(node.configuration),
  };
}

function changesBetween(before: ReportedState, now: ReportedState, node: RaftNode): string[] {
  const changes: string[] = [];
  if (now.role !== before.role)
    changes.push(`becomes ${now.role}${now.term === before.term ? "" : ` of term ${now.term}`}`);
  else if (now.term !== before.term) changes.push(`goes to term ${now.term}`);
  if (now.votedFor !== before.votedFor && now.votedFor !== NONE && now.votedFor !== node.id)
    changes.push(`votes for ${now.votedFor}`);
  if (now.leader !== before.leader && now.leader !== node.id)
    changes.push(now.leader === NONE ? "knows no leader" : `follows ${now.leader}`);
  if (now.log !== before.log) changes.push(`has the log ${now.log}`);
  if (now.configuration !== before.configuration)
    changes.push(`is in the configuration ${now.configuration}`);
  return changes;
}

function effectTexts(effects: Effects): string[] {
  const texts: string[] = [];
  if (effects.snapshot !== undefined) texts.push(`installs the snapshot at ${effects.snapshot.index}`);
  if (effects.committed.length > 0)
    texts.push(`applies ${range(effects.committed.map(({ index }) => index))}`);
  for (const data of effects.dropped) texts.push(`drops proposal ${data}`);
  for (const { context, index } of effects.readStates) texts.push(`may serve read ${context} at ${index}`);
  return texts;
}

/**
 * Formats a log, for example as "(8) 9:1 10:2". The last compacted index is in parentheses, and each entry is
 * written as index:term. Consecutive entries of one term are shortened to a range, such as "4-9:1".
 */
function logOf({ log }: RaftNode): string {
  const parts: string[] = [];
  for (let first = log.firstIndex; first <= log.lastIndex;) {
    let last = first;
    while (last < log.lastIndex && log.termAt(last + 1) === log.termAt(first)) last++;
    parts.push(`${first === last ? first : `${first}-${last}`}:${log.termAt(first)}`);
    first = last + 1;
  }
  if (log.firstIndex > 1) parts.unshift(`(${log.firstIndex - 1})`);
  return parts.length > 0 ? parts.join(" ") : "empty";
}

function logText(node: RaftNode): string {
  return `${node.id}: ${logOf(node)}, committed ${node.commitIndex}`;
}

function statusText(node: RaftNode): string {
  const leader = node.leader === NONE ? "no leader known" : `leader ${node.leader}`;
  return `${node.id}: ${node.role}, term ${node.term}, ${leader}, log ${logOf(node)}, committed ${node.commitIndex}`;
}

function range(indexes: readonly number[]): string {
  const [first, last] = [indexes[0], indexes.at(-1)];
  return first === last ? `${first}` : `${first}-${last}`;
}

function messageText(message: Message): string {
  const detail = detailOf(message);
  return `${message.from}→${message.to} ${message.type}${message.term > 0 ? ` term ${message.term}` : ""}${detail === "" ? "" : `, ${detail}`}`;
}

function detailOf(message: Message): string {
  switch (message.type) {
    case "PreVote":
      return `log ends at ${message.lastLogIndex}:${message.lastLogTerm}`;
    case "RequestVote":
      return `log ends at ${message.lastLogIndex}:${message.lastLogTerm}${message.isTransfer ? ", leadership transfer" : ""}`;
    case "PreVoteResponse":
    case "RequestVoteResponse":
      return message.voteGranted ? "granted" : "rejected";
    case "AppendEntries": {
      const entries = message.entries.map(
        ({ index, term, change }) => `${index}:${term}${change === undefined ? "" : " (a change)"}`,
      );
      const after = `after ${message.prevLogIndex}:${message.prevLogTerm}`;
      return `${after} ${entries.length > 0 ? entries.join(" ") : "nothing"}, committed ${message.leaderCommit}`;
    }
    case "AppendEntriesResponse":
      return message.success
        ? `has ${message.index}`
        : `rejected after ${message.index}, hint ${message.hintIndex}:${message.hintTerm}`;
    case "Heartbeat":
      return `committed ${message.leaderCommit}${message.context > 0 ? `, round ${message.context}` : ""}`;
    case "HeartbeatResponse":
      return message.context > 0 ? `round ${message.context}` : "";
    case "InstallSnapshot":
      return `snapshot at ${message.snapshot.index}:${message.snapshot.term} of ${describeConfiguration(message.snapshot.configuration)}`;
    case "Propose":
      return message.data.join(" ");
    case "ReadIndex":
      return `read ${message.context}`;
    case "ReadIndexResponse":
      return `read ${message.context} at ${message.index}`;
    case "TransferLeadership":
      return `to ${message.transferee}`;
    default:
      return "";
  }
}

function changeOf(words: readonly string[]): ConfigurationChange {
  const [transition, ...parts] = words;
  assert(
    transition === "auto" || transition === "implicit" || transition === "explicit",
    `no transition ${transition}`,
  );
  const types = { "+": "add-voter", "~": "add-learner", "-": "remove" } as const;
  return {
    transition,
    changes: parts.map((part) => ({
      type: types[part[0] as keyof typeof types],
      member: Number(part.slice(1)),
    })),
  };
}
