"""Starts the jobs of the users who have used the least CPU time first, and packs their pods."""
import json
import sys
from collections import Counter


def send(message):
    sys.stdout.write(json.dumps(message) + "\n")
    sys.stdout.flush()


send({
    "protocol": 1,
    "name": "FairShare",
    "decisions": ["order", "hold", "score"],
    "args": {"jobsPerUser": {"default": 8, "min": 1}},
})
args = json.loads(input())["args"]

nodes, waiting, running = {}, {}, {}
used = Counter()  # The millicore-seconds of each user's finished jobs.


def update(request):
    for node in request["nodes"]:
        nodes[node["name"]] = node
    for job in request["jobs"]:
        waiting.pop(job["id"], None)
        running.pop(job["id"], None)
        if job["state"] == "waiting":
            waiting[job["id"]] = job
        elif job["state"] == "running":
            running[job["id"]] = job
        elif job["state"] == "ended":
            seconds = (job["endedUs"] - job["startedUs"]) // 1_000_000
            used[job["user"]] += job["requests"]["cpu"] * seconds


def queue():
    jobs = sorted(waiting.values(), key=lambda job: (used[job["user"]], job["submittedUs"], job["name"]))
    counts = Counter(job["user"] for job in running.values())
    held = [job for job in jobs if counts[job["user"]] >= args["jobsPerUser"]]
    return {
        "order": [job["id"] for job in jobs],
        "hold": {job["id"]: "its user runs too many jobs" for job in held},
    }


def score(pod, node):
    cpu = node["requested"]["cpu"] + pod["requests"]["cpu"]
    return min(100, 100 * cpu // max(1, node["allocatable"]["cpu"]))


for line in sys.stdin:
    request = json.loads(line)
    update(request)
    if request["type"] == "queue":
        answer = queue()
    else:
        answer = {"score": [score(request["pod"], nodes[name]) for name in request["candidates"]]}
    send(answer)
