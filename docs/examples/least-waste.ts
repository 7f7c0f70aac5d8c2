import { definePolicy, type PodInfo, type SchedulerView } from "seatrial";

export default definePolicy({
  name: "LeastWaste",
  description: "Avoids leaving parts of GPUs that are too small for the typical pods.",
  normalizer: "byMinMax",
  create({ typicalPods = [] }) {
    // The free thousandths of a GPU, times the fraction of pods that need more.
    const waste = (free: number) =>
      free * typicalPods.reduce((sum, { gpuMilli, share }) => sum + (gpuMilli > free ? share : 0), 0);
    // The GPUs of the node on which the pod adds the least waste.
    const best = (view: SchedulerView, { shape }: PodInfo, node: number) =>
      view
        .freeGpuMilli(node)
        .map((free, gpu) => ({ gpu, free, added: waste(free - shape.gpuMilli) - waste(free) }))
        .filter(({ free }) => free >= shape.gpuMilli)
        .sort((a, b) => a.added - b.added)
        .slice(0, shape.gpus);
    return {
      chooseGpus: (view, pod, node) => best(view, pod, node).map(({ gpu }) => gpu),
      score(view, pod, node) {
        const added = best(view, pod, node).reduce((sum, one) => sum + one.added, 0);
        // Among similar nodes, the fuller one wins, which keeps others free for large pods.
        const free = view.freeGpuMilli(node).reduce((sum, milli) => sum + milli, 0);
        return -Math.round(added + free / 50);
      },
    };
  },
});
