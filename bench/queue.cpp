// The baseline for the event list: std::priority_queue of (time, sequence).
//   g++ -O2 -o queue queue.cpp && ./queue FILE
// FILE holds 64-bit integers: the time of a pushed event, or -1 for a pop.
// Prints the CPU time per operation in ns, and a checksum of the order in which events were popped.
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <queue>
#include <vector>

struct Event {
  int64_t time, sequence;
  bool operator<(const Event& other) const {
    return time != other.time ? time > other.time : sequence > other.sequence;
  }
};

int main(int argc, char** argv) {
  std::vector<int64_t> operations;
  std::FILE* file = argc > 1 ? std::fopen(argv[1], "rb") : nullptr;
  if (!file) return 2;
  int64_t buffer[4096];
  for (size_t n; (n = std::fread(buffer, sizeof(int64_t), 4096, file)) > 0;)
    operations.insert(operations.end(), buffer, buffer + n);
  std::fclose(file);
  std::priority_queue<Event> events;
  int64_t sequence = 0, sum = 0;
  const std::clock_t before = std::clock();
  for (const int64_t time : operations) {
    if (time >= 0) {
      events.push({time, sequence++});
    } else {
      sum = (31 * sum + events.top().sequence) % 1000003;
      events.pop();
    }
  }
  const double seconds = double(std::clock() - before) / CLOCKS_PER_SEC;
  std::printf("%.1f %lld\n", seconds * 1e9 / double(operations.size()), (long long)sum);
}
