/**
 * Adapts the charts and overlays of a scenario to the writer of `seatrial check`. A scenario differs from a check in these ways:
 * - Each entry of `workload.manifests` is a repository. All are rendered after a write, because they can share files.
 * - A file that also serves an environment which the scenario does not simulate is not edited (other-readers.ts).
 * - The `set` of an entry can be edited. Until the patch is made, it is a file whose name is its place in the scenario.
 * - A write whose lines may hold a credential is not made, because the patch could not show it.
 */
import { present } from "../../base/assert.ts";
import { mappingAt, textAt, valueAt } from "../../base/units/plain-data.ts";
import { formatPath } from "../../kube/read/field.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { EditedFiles } from "../../remedies/fixes/files.ts";
import { wordsOf } from "../../remedies/manifests/credentials.ts";
import { type Edit, keyOfManifest, WrittenObjects } from "../../remedies/manifests/edits.ts";
import { privateSourceLines, publicWordsOf } from "../../remedies/manifests/source-credentials.ts";
import { changesOf } from "../../remedies/patch/changes.ts";
import { patchOf, type SourcePatch } from "../../remedies/patch/patch.ts";
import { hasOwnObjects } from "../../scenario/compile/cluster-specs.ts";
import { renderingOf, sourceEntries } from "../../scenario/rendered-sources.ts";
import { ownPathsOf } from "../given-sources.ts";
import { remembered } from "../render/repository-files.ts";
import { type ScenarioSource, scenarioSources } from "../scenario-sources.ts";
import type { EditedTexts, Environment, Source } from "../types.ts";
import { identityOf, withDeepValue } from "./data.ts";
import { type Need, type Origin, type Route, together, type Write } from "./origins.ts";
import { defaultsOf, type OtherReaders, otherReadersOf } from "./other-readers.ts";
import { type PlacedWrites, place, type Wish } from "./placement.ts";
import type { Share } from "./scenario-shares.ts";
import type { Edited, SourceFiles } from "./source-files.ts";
import { trace } from "./trace.ts";
import { lineageOf, type Verify, verifier } from "./verify.ts";
import { RenderedObjects } from "./wishes.ts";

const OPENED = new WeakMap<EditedFiles["opened"], EditableSources>();

/** All candidates of a search share one instance, so that they reuse what it has rendered and read. */
export function editableSources({ opened, original }: EditedFiles): EditableSources {
  return OPENED.getOrInsertComputed(opened, () => new EditableSources(original));
}

export class EditableSources {
  readonly all: readonly EditableSource[];
  readonly #original: EditedFiles;
  readonly #publicWords: ReadonlySet<string>;
  /** Why a set of writes was refused, keyed by the identity of the writes. */
  readonly #refusals = new Map<string, string | undefined>();

  constructor(original: EditedFiles) {
    const sources = scenarioSources(original.opened);
    this.#original = original;
    this.all = sources.map((source) => new EditableSource(source, sources, original));
    const objects = this.all.flatMap((source) => source.objects.all());
    this.#publicWords = new Set(publicWordsOf(objects.map(({ manifest }) => manifest)));
  }

  async place(shares: readonly Share[]): Promise<PlacedWrites & { shareOf(wish: Wish): Share }> {
    const choices = new Map<Share, Wish[]>();
    for (const [source, ofSource] of Map.groupBy(shares, (share) => share.source))
      for (const [share, wishes] of await source.wishesOf(ofSource))
        choices.set(
          share,
          wishes.map((wish) => ({ ...wish, origin: this.#withShownRoutes(wish) })),
        );
    const byWish = new Map([...choices].flatMap(([share, wishes]) => wishes.map((wish) => [wish, share])));
    const shareOf = (wish: Wish): Share => present(byWish.get(wish), "each wish is of a share");
    const verify: Verify = async (texts, expected) =>
      (await Promise.all(this.all.map((source) => source.verify(texts, expected)))).flat();
    const { accepted, obstacles } = await place(
      shares.map((share) => present(choices.get(share), "each share has wishes")),
      { accepted: [], obstacles: new Map() },
      { edit: (writes) => this.#edit(writes) },
      verify,
    );
    // The obstacle of an attempted write says only what went wrong, so the file to change is added.
    const withAdvice = ([wish, obstacle]: [Wish, string]): [Wish, string] => {
      const wasTried = choices.get(shareOf(wish))?.some(({ origin }) => origin.routes.length > 0);
      return [wish, wasTried ? `${obstacle} Change ${shareOf(wish).document.file}.` : obstacle];
    };
    return { accepted, obstacles: new Map([...obstacles].map(withAdvice)), shareOf };
  }

  /** `simulated` has the edits of the rendered objects that the writes give. */
  patchOf(writes: readonly Write[], simulated: readonly Edit[]): SourcePatch {
    const edited = this.all.flatMap((source) => source.objects.changes(source.editsAmong(simulated)));
    // In an overlay, an object can have another name than when it is rendered.
    const names = writes.map((write) => {
      if (write.op === "patch") return [write.target, write.before.apiVersion];
      return write.op === "append" ? write.value : textAt(write.value, "metadata", "name");
    });
    const words = [
      ...this.#publicWords,
      ...publicWordsOf(edited.map(({ after }) => after)),
      ...wordsOf(names),
    ];
    return {
      documents: new Set(this.all.flatMap(({ source }) => source.documents)),
      files: this.#edit(writes).files,
      scenarioEdits: this.all.flatMap((source) => source.scenarioEditsOf(writes)),
      privateIn: privateSourceLines(new Set(words)),
    };
  }

  #edit(writes: readonly Write[]): Edited {
    const editorOf = ({ file }: Write): EditableSource =>
      present(
        this.all.find((source) => source.setFile === file) ??
          this.all.find(({ files }) => files?.isInRepository(file)),
        "a write is to a file of a source",
      );
    const parts = [...Map.groupBy(writes, editorOf)].map(([source, ofSource]) => source.edit(ofSource));
    return {
      files: parts.flatMap(({ files }) => files),
      texts: new Map(parts.flatMap(({ texts }) => [...texts])),
      problems: new Map(parts.flatMap(({ problems }) => [...problems])),
    };
  }

  #withShownRoutes({ origin, simulated }: Wish): Origin {
    const routes = origin.routes.filter((route) => this.#refusalOf(route, simulated.edits) === undefined);
    const [first] = origin.routes;
    if (routes.length > 0 || first === undefined) return { ...origin, routes };
    const { file, line, value } = present(first.places[0], "a route has a place");
    const obstacle = `Change ${value === undefined ? "" : `${value} in `}${file}:${line}. No patch can, because ${this.#refusalOf(first, simulated.edits)}.`;
    return { ...origin, routes, obstacle };
  }

  #refusalOf({ writes }: Route, simulated: readonly Edit[]): string | undefined {
    const key = identityOf(writes);
    if (!this.#refusals.has(key)) {
      const sources = this.patchOf(writes, simulated);
      const patch = patchOf(this.#original, changesOf(this.#original.with(sources.scenarioEdits)), sources);
      this.#refusals.set(key, "reason" in patch ? patch.reason : undefined);
    }
    return this.#refusals.get(key);
  }
}

export class EditableSource {
  readonly source: ScenarioSource;
  readonly objects: WrittenObjects;
  /** It is undefined if the files are not on a disk. */
  readonly files: SourceFiles | undefined;
  readonly setFile: string;
  readonly verify: Verify;
  readonly #original: EditedFiles;
  /** The paths of the entries that name this source. Several clusters can have the same one. */
  readonly #entries: readonly YamlPath[];
  readonly #environments: readonly Environment[];
  readonly #otherReaders: () => Promise<OtherReaders>;

  constructor(source: ScenarioSource, all: readonly ScenarioSource[], original: EditedFiles) {
    const { given, repository, releases } = source;
    const { parsed, from } = original.opened;
    this.source = source;
    this.objects = new WrittenObjects(source.documents);
    this.files = repository.checkout.sourceFiles?.(ownPathsOf(given), repository.blocked, new Map(), {
      editsJson: true,
    });
    this.#original = original;
    this.#entries = sourceEntries(parsed.scenario.spec).flatMap(({ entry, path }) =>
      renderingOf(entry, parsed.file, from) === source ? [path] : [],
    );
    this.setFile = formatPath([...present(this.#entries[0], "a source has an entry"), "set"]);
    this.#environments = repository.environments.filter((environment) =>
      environment.releases.some((release) => releases.includes(release)),
    );
    const readers = remembered(() => otherReadersOf(source, all));
    this.#otherReaders = () => readers(undefined);
    this.verify = verifier({ ...repository, renderEdited: (texts) => this.#renderEdited(texts) });
  }

  /** Returns those of the simulated edits that change this source's objects, or add to them. */
  editsIn(files: EditedFiles): Edit[] {
    const { clusters } = files.opened.parsed.scenario.spec;
    // No cluster runs the shared manifests if each has its own.
    if (clusters?.every(hasOwnObjects) && this.#entries.every(([, field]) => field !== "clusters")) return [];
    return this.editsAmong(files.editsOf(this.source.documents));
  }

  editsAmong(edits: readonly Edit[]): Edit[] {
    const added = edits.flatMap((edit) =>
      edit.op === "create" && this.objects.get(edit.beside) ? edit.object : [],
    );
    return edits.filter(({ object }) => this.objects.get(object) !== undefined || added.includes(object));
  }

  /** Returns the forms of each share, the best first, with the writes that may give them. */
  async wishesOf(shares: readonly Share[]): Promise<Map<Share, Wish[]>> {
    const { repository, releases } = this.source;
    const planned = shares.map(({ change: { summary, topic }, edits, workload }) => ({
      summary,
      ...(topic !== undefined && { topic }),
      edits,
      workload,
      question: undefined,
      restartQuestion: undefined,
    }));
    const forms = await Promise.all(
      shares.map(async (share, index) => {
        const release = releases.find(({ documents }) => documents.includes(share.document));
        const environment = present(
          this.#environments.find((candidate) => release && candidate.releases.includes(release)),
          "a rendered object is of an environment",
        );
        const change = present(planned[index], "each share is planned");
        const variants = await this.#objectsOf(environment).variantsOf(change, planned);
        return { share, environment, change, variants };
      }),
    );
    const needs = forms.flatMap(({ variants }) => variants.flatMap((variant) => variant.needs));
    const lineage = [
      ...new Set(repository.environments.flatMap(({ releases }) => releases.flatMap(lineageOf))),
    ];
    const { readings, soleValues } = this.files
      ? await this.#otherReaders()
      : { readings: [], soleValues: [] };
    const otherReaders = new Map(readings.map(([file, reader]) => [this.#canonical(file), reader]));
    const origins =
      this.files &&
      (await trace(needs, {
        files: this.files,
        render: repository.render,
        releaseOf: (document) => lineage.find(({ documents }) => documents.includes(document)),
        readersOf: (file) => lineage.filter(({ files }) => files.has(file)).length,
        soleValues: soleValues.map((file) => this.#canonical(file)),
        originInScenario: ({ path, value }) => this.#originInSet(path.slice(path.indexOf("set") + 1), value),
      }));
    const originOf = (need: Need): Origin => {
      const origin = origins?.get(need);
      if (origin !== undefined) return this.#withPrivateRoutes(origin, otherReaders);
      return { routes: [], obstacle: `Change ${need.document.file}. Only the command line can patch it.` };
    };
    return new Map(
      forms.map(({ share, variants, ...wish }) => [
        share,
        variants.map(({ needs, ...variant }) => ({
          ...wish,
          ...variant,
          origin: together(needs.map(originOf)),
        })),
      ]),
    );
  }

  edit(writes: readonly Write[]): Edited {
    const edited = present(this.files, "a source with writes is on a disk").edit(
      writes.filter(({ file }) => file !== this.setFile),
    );
    const set = this.#setAfter(writes);
    return set === undefined
      ? edited
      : { ...edited, texts: new Map([...edited.texts, [this.setFile, identityOf(set)]]) };
  }

  scenarioEditsOf(writes: readonly Write[]): Edit[] {
    const value = this.#setAfter(writes);
    if (value === undefined) return [];
    const object = keyOfManifest(mappingAt(this.#original.opened.parsed.document.data));
    return this.#entries.map((path) => ({ op: "set", object, path: [...path, "set"], value }));
  }

  readonly #objectsOf = remembered(
    (environment: Environment) => new RenderedObjects(environment, this.source.repository.render, true),
  );

  /** Seen from a folder in the repository, a file can have several paths, and a write has this one. */
  #canonical(file: string): string {
    return this.files?.canonical(file) ?? file;
  }

  /** It is undefined if no write changes it. */
  #setAfter(writes: readonly Write[]): unknown {
    const changes = writes.filter(({ file }) => file === this.setFile);
    const { document, path } = this.source.writtenIn;
    if (changes.length === 0) return undefined;
    return changes.reduce<unknown>(
      (set, write) => withDeepValue(set, write.path, write.value),
      valueAt(document.data, [...path, "set"]) ?? {},
    );
  }

  #originInSet(path: YamlPath, value: unknown): Origin {
    const { document } = this.#original.opened.parsed;
    const { file = document.file, line } = document.positionOf([...(this.#entries[0] ?? []), "set", ...path]);
    const place = { file, line, value: formatPath(path) };
    const write = { op: "set", file: this.setFile, document: 0, path, value } as const;
    return { place, routes: [{ places: [place], writes: [write] }] };
  }

  /**
   * Keeps the routes that change nothing but the scenario's own environments. What would go into a chart's shared values.yaml
   * goes into `set`. That comes last, because the scenario is not deployed.
   */
  #withPrivateRoutes(origin: Origin, otherReaders: ReadonlyMap<string, string>): Origin {
    const written = defaultsOf(this.source.given.source);
    const defaults = written && this.#canonical(written);
    const routes = origin.routes.flatMap((route): Route | readonly Route[] => {
      if (route.writes.every(({ file }) => !otherReaders.has(file))) return route;
      if (route.writes.some(({ file }) => file !== defaults)) return [];
      return together(route.writes.map(({ path, value }) => this.#originInSet(path, value ?? null))).routes;
    });
    const isInSet = ({ writes }: Route): number => Number(writes.some(({ file }) => file === this.setFile));
    const shared = origin.routes.flatMap(({ writes }) => writes).find(({ file }) => otherReaders.has(file));
    if (routes.length > 0 || shared === undefined)
      return { ...origin, routes: routes.toSorted((a, b) => isInSet(a) - isInSet(b)) };
    const obstacle = `${shared.file} also serves ${otherReaders.get(shared.file)}, which was not simulated. Change it for this environment only.`;
    return { ...origin, routes, obstacle };
  }

  #renderEdited(texts: EditedTexts) {
    const set = texts.get(this.setFile);
    const withSet = (source: Source): Source => {
      if (set === undefined || source.kind !== "chart") return source;
      const values = source.values.filter(({ type }) => type !== "inline");
      return { ...source, values: [...values, { type: "inline", data: mappingAt(JSON.parse(set)) }] };
    };
    return this.source.repository.renderEdited(texts, withSet);
  }
}
