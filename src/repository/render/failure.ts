import type { Rendered } from "../types.ts";

/** Ends the rendering of one source. The message is the `failure` of the result. */
export class RenderFailure extends Error {
  readonly missingValues: readonly string[];

  constructor(message: string, missingValues: readonly string[] = []) {
    super(message);
    this.missingValues = missingValues;
  }
}

export class MissingProgram extends RenderFailure {
  readonly program: "helm" | "kustomize";

  constructor(program: "helm" | "kustomize", message: string) {
    super(message);
    this.program = program;
  }
}

export type Output = Omit<Rendered, "files" | "failure">;

/** `files` may grow while `render` runs. */
export async function renderedBy(
  render: () => Output | Promise<Output>,
  files: ReadonlySet<string>,
): Promise<Rendered> {
  try {
    return { ...(await render()), files };
  } catch (error) {
    if (!(error instanceof RenderFailure)) throw error;
    const { message: failure, missingValues } = error;
    return {
      documents: [],
      files,
      failure,
      gaps: [],
      ...(missingValues.length > 0 && { missingValues }),
      ...(error instanceof MissingProgram && { missingProgram: error.program }),
    };
  }
}

export function missingProgram(program: "helm" | "kustomize", what: string): MissingProgram {
  const needed =
    program === "helm"
      ? "helm, which is not on the PATH; install it"
      : "kustomize or kubectl, and neither is on the PATH; install one of them";
  // A program in the repository is not trusted, even if it is on the PATH.
  return new MissingProgram(program, `${what} needs ${needed} outside the repository`);
}

export function missingPath(path: string, namedIn?: string): RenderFailure {
  const subject = namedIn === undefined ? path : `${path}, which ${namedIn} names,`;
  return new RenderFailure(`${subject} is missing or outside the repository; add it, or correct the path`);
}
