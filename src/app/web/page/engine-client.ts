/** The page's side of the engine: one question at a time, with progress, and a stop that leaves nothing running. */
import type { EngineReply, EngineRequest } from "../messages.js";

export type FinalReply =
  | Exclude<EngineReply, { readonly kind: "progress" }>
  /** The user said so, or another question came. */
  | { readonly kind: "stopped" };
export type OnProgress = (text: string, share: number) => void;

export class Engine {
  readonly #script: Blob;
  #worker: Worker | undefined;
  #settle: ((reply: FinalReply) => void) | undefined;

  /** `source`: the engine's script. */
  constructor(source: string) {
    this.#script = new Blob([source], { type: "text/javascript" });
  }

  ask(request: EngineRequest, onProgress: OnProgress): Promise<FinalReply> {
    this.stop();
    const worker = this.#worker ?? this.#start();
    return new Promise((resolve) => {
      this.#settle = resolve;
      worker.onmessage = ({ data }: MessageEvent<EngineReply>) => {
        if (data.kind === "progress") onProgress(data.text, data.share);
        else this.#end(data);
      };
      worker.onerror = (event) => {
        this.#drop();
        this.#end({ kind: "internalError", error: event.message || "the simulator's worker died" });
      };
      worker.postMessage(request);
    });
  }

  /** Ends what is under way, the workers of its pool included. */
  stop(): void {
    if (this.#settle === undefined) return;
    this.#drop();
    this.#end({ kind: "stopped" });
  }

  #start(): Worker {
    const url = URL.createObjectURL(this.#script);
    const worker = new Worker(url);
    worker.postMessage({ kind: "script", script: this.#script });
    this.#worker = worker;
    return worker;
  }

  #drop(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
  }

  #end(reply: FinalReply): void {
    const settle = this.#settle;
    this.#settle = undefined;
    settle?.(reply);
  }
}
