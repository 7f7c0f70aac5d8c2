/** Asks the engine for the form of the values, and has it check the entries while the user types. */
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Folder } from "../messages.ts";
import type { Entered, ValueEntries, ValuesForm } from "../values/messages.ts";
import type { Engine, FinalReply } from "./engine-client.ts";

const PAUSE_MS = 500;

export interface Checked extends Entered {
  readonly entries: ValueEntries;
}

interface ValueChecks {
  /** It is undefined until the engine has answered. */
  readonly form: ValuesForm | undefined;
  /** The result of the latest check, whose entries may be older than the user's. */
  readonly checked: Checked | undefined;
  /** Set if the engine could not answer. */
  readonly failure: string | undefined;
  readonly check: () => Promise<Checked | undefined>;
}

/** `isActive` must be false once the engine may have other work, which a request would cancel. */
export function useChecks(
  engine: Engine,
  folder: Folder,
  entries: ValueEntries,
  isActive: () => boolean,
): ValueChecks {
  const [form, setForm] = useState<ValuesForm>();
  const [checked, setChecked] = useState<Checked>();
  const [failure, setFailure] = useState<string>();
  const files = JSON.stringify([folder.path, folder.files]);
  const queue = useMemo(() => new Requests(engine, folder, isActive), [engine, files]);
  const ask = async (typed?: ValueEntries): Promise<FinalReply> => {
    const reply = await queue.ask(typed);
    setFailure(failureOf(reply));
    return reply;
  };
  const check = async (): Promise<Checked | undefined> => {
    const reply = await ask(entries);
    if (reply.kind !== "entered") return undefined;
    setChecked({ ...reply, entries });
    return { ...reply, entries };
  };
  useEffect(() => {
    ask().then((reply) => reply.kind === "valuesForm" && setForm(reply));
    return () => queue.close();
  }, [queue]);
  useEffect(() => {
    const timer = form && setTimeout(check, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [form, entries]);
  return { form, checked, failure, check };
}

/** Sends one request at a time, because a second would end the engine's worker, with the results that it holds. */
class Requests {
  readonly #send: (entries: ValueEntries | undefined) => Promise<FinalReply>;
  #last: { readonly entries: ValueEntries | undefined; readonly reply: Promise<FinalReply> } | undefined;
  #isClosed = false;

  constructor(engine: Engine, folder: Folder, isActive: () => boolean) {
    this.#send = async (entries) => {
      const isWanted = entries === undefined || (entries === this.#last?.entries && isActive());
      if (this.#isClosed || !isWanted) return { kind: "stopped" };
      return engine.request({ kind: "values", folder, ...(entries && { entries }) }, () => {});
    };
  }

  /** The same entries get the same reply, unless their request was stopped. */
  ask(entries: ValueEntries | undefined): Promise<FinalReply> {
    const last = this.#last;
    const reply = Promise.resolve(last?.reply).then((earlier) =>
      earlier?.kind === "entered" && last?.entries === entries ? earlier : this.#send(entries),
    );
    this.#last = { entries, reply };
    return reply;
  }

  close(): void {
    this.#isClosed = true;
  }
}

function failureOf(reply: FinalReply): string | undefined {
  if (reply.kind === "internalError") return `this is a bug in Seatrial: ${reply.error}`;
  return reply.kind === "invalid" ? reply.errors.map(({ text }) => text).join(" ") : undefined;
}
