/**
 * The page's client for the Web Worker that runs the simulator. It handles one request at a time, reports
 * progress, and can cancel the request.
 */
import type { EngineReply, EngineRequest, Progress } from "../messages.ts";

export type FinalReply =
  | Exclude<EngineReply, { readonly kind: "progress" }>
  /** The user pressed Stop, or a new request replaced this one. */
  | { readonly kind: "stopped" };
export type OnProgress = (progress: Progress) => void;

export class Engine {
  readonly #source: () => string;
  #script: Blob | undefined;
  #worker: Worker | undefined;
  #settle: ((reply: FinalReply) => void) | undefined;

  /** `source` returns the text of the engine's script. It is not called until a worker is needed. */
  constructor(source: () => string) {
    this.#source = source;
  }

  request(request: EngineRequest, onProgress: OnProgress): Promise<FinalReply> {
    this.stop();
    const worker = this.#worker ?? this.#start();
    return new Promise((resolve) => {
      this.#settle = resolve;
      worker.onmessage = ({ data }: MessageEvent<EngineReply>) => {
        if (data.kind === "progress") onProgress(data);
        else this.#end(data);
      };
      worker.onerror = (event) => {
        this.#terminate();
        this.#end({ kind: "internalError", error: event.message || "the simulator's worker died" });
      };
      worker.postMessage(request);
    });
  }

  /** Cancels the current request by terminating the worker, which also ends the workers of its pool. */
  stop(): void {
    if (this.#settle === undefined) return;
    this.#terminate();
    this.#end({ kind: "stopped" });
  }

  #start(): Worker {
    this.#script ??= new Blob([this.#source()], { type: "text/javascript" });
    const worker = new Worker(URL.createObjectURL(this.#script));
    worker.postMessage({ kind: "script", script: this.#script });
    this.#worker = worker;
    return worker;
  }

  #terminate(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
  }

  #end(reply: FinalReply): void {
    const settle = this.#settle;
    this.#settle = undefined;
    settle?.(reply);
  }
}
