// The C++ baseline: one loop over all nodes per decision, without vector instructions. It checks free CPU, memory and
// pod slots, and scores least allocated and balanced allocation with the weights of kube-scheduler's default profile.
//   g++ -O2 -fno-tree-vectorize -o scan scan.cpp && ./scan FILE
// FILE holds 64-bit integers, in this order:
//   - the number of nodes, and the allocatable CPU, memory and pods that all nodes have
//   - for each node, the requested CPU, memory and pods
//   - the number of decisions
//   - for each decision, the pod's CPU and memory, the chosen node or -1, the number of feasible nodes, the node that
//     a pod leaves afterwards, and that pod's CPU and memory
// Prints the CPU time per decision in ns, and the number of decisions in which it disagrees.
#include <cmath>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <vector>

struct Node {
  int64_t cpu, memory, pods;
};

static std::vector<int64_t> read(const char* path) {
  std::vector<int64_t> words;
  std::FILE* file = std::fopen(path, "rb");
  if (!file) return words;
  int64_t buffer[4096];
  for (size_t n; (n = std::fread(buffer, sizeof(int64_t), 4096, file)) > 0;) words.insert(words.end(), buffer, buffer + n);
  std::fclose(file);
  return words;
}

int main(int argc, char** argv) {
  const std::vector<int64_t> words = argc > 1 ? read(argv[1]) : std::vector<int64_t>();
  if (words.size() < 5) return 2;
  size_t at = 0;
  const int64_t count = words[at++];
  const int64_t cpuMax = words[at++], memoryMax = words[at++], podsMax = words[at++];
  std::vector<Node> nodes(count);
  for (Node& node : nodes) {
    node = {words[at], words[at + 1], words[at + 2]};
    at += 3;
  }
  const int64_t decisions = words[at++];
  int64_t otherwise = 0;
  const std::clock_t before = std::clock();
  for (int64_t d = 0; d < decisions; d++, at += 7) {
    const int64_t cpu = words[at], memory = words[at + 1], chosen = words[at + 2], feasible = words[at + 3];
    int64_t best = -1, fitting = 0, ofChosen = -1;
    for (int64_t n = 0; n < count; n++) {
      const Node& node = nodes[n];
      const int64_t cpuUsed = node.cpu + cpu, memoryUsed = node.memory + memory;
      if (node.pods >= podsMax || cpuUsed > cpuMax || memoryUsed > memoryMax) continue;
      fitting++;
      const int64_t least = ((cpuMax - cpuUsed) * 100 / cpuMax + (memoryMax - memoryUsed) * 100 / memoryMax) / 2;
      const double apart = std::fabs((double(cpuUsed) / double(cpuMax) - double(memoryUsed) / double(memoryMax)) / 2);
      const int64_t score = least + int64_t((1 - apart) * 100);
      if (score > best) best = score;
      if (n == chosen) ofChosen = score;
    }
    if (ofChosen != best || fitting != feasible) otherwise++;
    if (chosen < 0) continue;
    Node& taken = nodes[chosen];
    taken = {taken.cpu + cpu, taken.memory + memory, taken.pods + 1};
    Node& left = nodes[words[at + 4]];
    left = {left.cpu - words[at + 5], left.memory - words[at + 6], left.pods - 1};
  }
  const double seconds = double(std::clock() - before) / CLOCKS_PER_SEC;
  std::printf("%.1f %lld\n", seconds * 1e9 / double(decisions), (long long)otherwise);
}
