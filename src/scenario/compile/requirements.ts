/** Compiles `spec.requirements`, and reports the places in it that the scenario does not have. */
import type { FailureSelector } from "../../base/failures/failure-selectors.ts";
import { termFor } from "../../base/topology-terms.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { RequirementsModel } from "../../cluster/model/requirements.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { clusterNames } from "../../topology/topology.ts";
import { fractionOf } from "../scalars.ts";
import type { RequirementsInput } from "../schema/requirements.ts";
import { addUnknown, type Place, placeBelow } from "../shape.ts";
import { checkPlace } from "./objective-failures.ts";

export function compileRequirements(input: RequirementsInput): RequirementsModel {
  const {
    recoverFrom,
    capacity,
    capacityWithout = {},
    allowPending = [],
    standbys = [],
    except = [],
  } = input;
  return {
    ...(recoverFrom && { recoverFrom }),
    ...(capacity !== undefined && { capacity: fractionOf(capacity) }),
    capacityWithout: Object.entries(capacityWithout).map(([site, part]) => ({
      site,
      fraction: fractionOf(part),
    })),
    allowPending,
    standbys,
    except,
  };
}

export function checkRequirements(model: Model, place: Place, problems: Problems): void {
  const { requirements, topology, terms } = model;
  if (requirements === undefined) return;
  const at = placeBelow(place, "requirements");
  const checkPlaces = (list: Place, selectors: readonly FailureSelector[] = []): void => {
    for (const [index, one] of selectors.entries()) checkPlace(one, model, placeBelow(list, index), problems);
  };
  checkPlaces(placeBelow(at, "recoverFrom"), requirements.recoverFrom);
  for (const [index, { under }] of requirements.except.entries())
    checkPlaces(placeBelow(at, "except", index, "under"), under);
  const [sites, clusters] = [topology.sites.map(({ name }) => name), clusterNames(topology)];
  for (const { site: value } of requirements.capacityWithout)
    if (!sites.includes(value))
      addUnknown(
        at,
        ["capacityWithout", value],
        { what: `a ${termFor("site", terms)}`, value, known: sites },
        problems,
      );
  for (const [index, value] of requirements.standbys.entries())
    if (!clusters.includes(value))
      addUnknown(at, ["standbys", index], { what: "a cluster", value, known: clusters }, problems);
}
