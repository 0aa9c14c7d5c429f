"""Tests of the benchmarks' own code: python3 -B -m unittest discover -s services/tests/drivers

The tests with a real etcd need Go, `make build`, and etcd in ETCD or on the PATH.
"""

import argparse
import math
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import clusters
import compare
import direct
import measure
import report
from measure import Result

JVM_COLLECTION = "[0.9s][info][gc] GC(1) Pause Young (Allocation Failure) 40M->30M(300M) 2ms\n"
NATIVE_COLLECTION = "[1.2s] GC(0) Pause Incremental GC (Collect on allocation) 30.50M->10.00M 5ms\n"


def result(operations: int, p99_ms: float = 1, cpu_seconds: float = 1, allocated_kib: int = 4000) -> Result:
    return Result(1, 1, operations, 0, p99_ms, cpu_seconds, allocated_kib * 1024)


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)


class CompareTest(unittest.TestCase):
    def test_a_workload_without_clients_runs_with_each_number(self) -> None:
        loads = compare.loads_of(compare.parse_workloads("put,list:8"), [1, 16])

        self.assertEqual(loads, [("put", 1), ("put", 16), ("list", 8)])

    def test_unknown_workloads_and_targets_are_refused(self) -> None:
        for text in "scan", "put:0", "put:many", "put:":
            self.assertRaisesRegex(argparse.ArgumentTypeError, "The workloads are: put", compare.parse_workloads, text)
        for text in "consul", "etcd@d5d54322", "native@--help":
            self.assertRaisesRegex(argparse.ArgumentTypeError, "native, jvm or etcd", compare.parse_targets, text)
        self.assertEqual(compare.parse_targets("native@v0.4.0,etcd"), ["native@v0.4.0", "etcd"])

    def test_rounds_are_added_up_and_divided_by_etcd(self) -> None:
        row = {"native": [result(3000, 1, 0.3), result(5000, 3, 0.5)], "etcd": [result(2000, 8, 0.8)]}

        self.assertEqual(
            report.table(compare.ratios({"put, 16": row}, ["native"])),
            "| workload, clients | etcd, ops/s | KiB | native ops/s |   p99 |   CPU | KiB |\n"
            "|:------------------|------------:|----:|-------------:|------:|------:|----:|\n"
            "| put, 16           |       2,000 | 2.0 |        2.00× | 0.25× | 0.25× | 1.0 |\n",
        )

    def test_a_ratio_stands_beside_the_documented_one_of_the_same_column(self) -> None:
        row = {"native": [result(1000)], "etcd": [result(1000)]}
        documented = report.table(compare.ratios({"put, 16": row}, ["native"]))
        row["native"].append(result(1000, cpu_seconds=9))
        rows = compare.ratios({"put, 16": row}, ["native"])

        self.assertIn("5.00× (1.00×)", compare.beside_documented(rows, report.rows_of(documented))[1])
        self.assertIn("5.00×", compare.beside_documented(rows, report.rows_of(documented.replace("native", "jvm")))[1])

    def test_the_picture_has_bars_in_proportion(self) -> None:
        svg = compare.picture({"put": {"native": [result(4000)], "etcd": [result(1000, cpu_seconds=0.5)]}}, ["native"])

        for length, percent in (260, 400), (65, 100), (130, 50):
            self.assertRegex(svg, f'width="{length}".*>{percent}<')

    def test_a_figure_is_worse_only_if_every_round_is_worse_than_every_round_of_the_release(self) -> None:
        now = [result(1000, 1, 0.3, 1000), result(2000, 1, 0.8, 2000)]
        before = [result(1500, 1, 0.15, 6000), result(2500, 1, 0.5, 10_000)]

        text = compare.beside_release({"put, 16": {"jvm": now, "jvm@a": before}}, "jvm", "jvm@a")

        self.assertEqual([row[-1] for row in report.rows_of(text)[1:]], ["", "", "worse", "better"])
        self.assertIn(["put, 16", "CPU, µs", "300–400", "100–200", "worse"], report.rows_of(text))
        self.assertIn("Worse than jvm@a in every round: put, 16 (CPU, µs).\nSo few rounds", text)


class PageTest(InFolder):
    def test_only_the_marked_part_is_replaced_and_a_new_part_is_appended(self) -> None:
        page = self.folder / "page.md"
        page.write_text("Before.\n<!-- bench:x:begin -->\nold\n<!-- bench:x:end -->\nAfter.\n")

        report.publish(str(page), "x", r"new \1")
        report.publish(str(page), "y", "more")

        self.assertEqual(
            page.read_text(),
            "Before.\n<!-- bench:x:begin -->\nnew \\1\n<!-- bench:x:end -->\nAfter.\n\n"
            "<!-- bench:y:begin -->\nmore\n<!-- bench:y:end -->\n",
        )

    def test_text_is_wrapped_and_a_wide_table_only_loses_its_padding(self) -> None:
        row = "| " + "x " * 70 + "|"

        self.assertEqual([len(line) for line in report.fitted("word " * 30).splitlines()], [119, 29])
        self.assertEqual([report.fitted(line) for line in (row, "| b   |")], [row, "| b   |"])
        self.assertEqual(report.fitted("| a" + " " * 120 + "|") + report.fitted("|:" + "-" * 121 + "|"), "| a ||:--|")

    def test_other_files_in_the_data_folder_stay(self) -> None:
        (self.folder / "thesis.txt").touch()

        with measure.work_folder(argparse.Namespace(dir=self.folder)) as work:
            (work / "data").touch()

        self.assertEqual(os.listdir(self.folder), ["thesis.txt"])


class AllocationTest(InFolder):
    def test_freed_and_used_heap_are_added_up(self) -> None:
        log = self.folder / "log"
        log.write_text(NATIVE_COLLECTION + JVM_COLLECTION)
        metrics = (
            'jvm_memory_used_bytes{area="heap",id="eden space"} 1048576.0\n'
            'jvm_memory_used_bytes{area="nonheap",id="Metaspace"} 9.9E7\n'
            'jvm_memory_used_bytes{area="heap",id="old generation space"} 524288.0\n'
        )

        self.assertEqual(direct.allocated_bytes(log, lambda: metrics), 32 << 20)
        self.assertTrue(math.isnan(direct.allocated_bytes(log, lambda: "")))

    def test_a_collection_between_the_readings_counts_once(self) -> None:
        log, used_mib = self.folder / "log", iter([40, 30])
        log.touch()

        def metrics() -> str:
            log.write_text(JVM_COLLECTION)
            return f'jvm_memory_used_bytes{{area="heap",id="eden"}} {next(used_mib) << 20}'

        self.assertEqual(direct.allocated_bytes(log, metrics), 40 << 20)


class RealEtcdTest(InFolder):
    """Both load generators against one member with TLS."""

    def setUp(self) -> None:
        super().setUp()
        program = os.environ.get("ETCD") or shutil.which("etcd")
        self.assertTrue(program, "no etcd: set ETCD to its path, or put it on the PATH")
        options = argparse.Namespace(etcd=program, etcd_port=24_990)
        self.etcd = clusters.Etcd(options, self.folder, size=1, scheme="https")
        self.addCleanup(self.etcd.stop)
        self.etcd.start()

    def test_the_go_program_fills_every_key_keeps_its_rate_and_has_every_workload(self) -> None:
        generator = measure.Generator(clusters.build_go(clusters.BENCHMARK_CLIENTS, self.folder), keys=1234)

        generator.fill(self.etcd)
        count = self.etcd.call(0, "kv/range", key="AA==", range_end="AA==", count_only=True)["count"]
        generator.fill(self.etcd, "fill-txn")
        paced = generator.run(self.etcd, "churn", 4, 0, 3, rate=10)
        kinds = "watch", "watched-put", "count", "last", "mixed", "http-txn", "lock"
        others = [generator.run(self.etcd, name, 4, 0, 2) for name in kinds]

        self.assertEqual((count, paced.operations), ("1234", 30))
        for each in paced, *others:
            self.assertEqual(each.failed, 0)
            self.assertGreater(min(each.operations, each.cpu_seconds, each.allocated_bytes), 0)

    def test_ashlar_bench_has_both_of_its_apis(self) -> None:
        command = [str(clusters.ROOT / "bin/ashlar"), "bench", "--cacert", str(self.etcd.ca_file)]
        command += ["--keys", "60", "--warm-up", "0", "--seconds", "1"]
        grpc = ["-e", "https://" + self.etcd.endpoints[0], "--api", "etcd_grpc", "--workload", "mixed,txn,lock"]
        json = ["-e", "https://" + self.etcd.gateways[0], "--api", "etcd_json", "--workload", "put,get"]

        for options, runs in (grpc, 4), (json, 3):
            rows = report.rows_of(subprocess.check_output(command + options, text=True))

            self.assertEqual([row[-1] for row in rows[1:]], ["0"] * runs)
