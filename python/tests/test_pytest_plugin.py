"""The fixture in the tests of a project."""

import pytest

CLEAN = """
    import pytest

    @pytest.fixture(scope="module")
    def customers(kafka_cluster):
        kafka_cluster.produce("customers", "anna")
        yield
        kafka_cluster.produce("customers", "last")

    @pytest.mark.parametrize("number", range(3))
    def test_orders(kafka, number):
        kafka.produce("orders", str(number))
        assert [record.value for record in kafka.records("orders")] == [str(number)]

    @pytest.mark.parametrize("number", range(2))
    def test_customers(kafka, customers, number):
        kafka.produce("customers", "ben")
        assert [record.value for record in kafka.records("customers")] == ["anna", "ben"]

    def test_killed(kafka):
        kafka.kill_broker(1)

    def test_options(kafka):
        kafka.produce("options", "x")
        assert kafka.records("options")[0].partition == 0
"""


def test_each_test_begins_with_a_clean_state(pytester: pytest.Pytester) -> None:
    pytester.makepyfile(CLEAN)
    result = pytester.runpytest_subprocess("-W", "error", "-p", "no:asyncio")
    result.assert_outcomes(passed=7)
    assert result.stderr.str() == ""


def test_revert_keeps_offsets_growing(pytester: pytest.Pytester) -> None:
    pytester.makeconftest("""
        import pytest

        @pytest.fixture
        def kafka_reset():
            return "revert"
    """)
    pytester.makepyfile(
        CLEAN
        + """
    def test_offsets(kafka):
        kafka.produce("orders", "last")
        assert [record.offset >= 3 for record in kafka.records("orders")] == [True]
    """
    )
    pytester.runpytest_subprocess().assert_outcomes(passed=8)


def test_no_test_runs_after_a_refused_revert(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        import subprocess, sys
        import pytest

        @pytest.fixture
        def kafka_reset():
            return "revert"

        @pytest.fixture(scope="module")
        def seeds(kafka_cluster):
            kafka_cluster.produce("seeds", "anna")

        def test_deleting(kafka, seeds):
            delete = ["topics", "--delete", "--topic", "seeds"]
            at = ["--bootstrap-server", kafka.bootstrap_servers]
            subprocess.run([sys.executable, "-m", "jackdaw_kafka", *delete, *at], check=True)

        def test_next(kafka):
            pass
    """)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=1, errors=2)
    assert "ERROR at setup of test_next" in result.stdout.str()


def test_each_worker_of_xdist_has_a_cluster(pytester: pytest.Pytester) -> None:
    pytest.importorskip("xdist")
    pytester.makepyfile(CLEAN)
    pytester.runpytest_subprocess("-n", "2").assert_outcomes(passed=7)


def test_options_and_output(pytester: pytest.Pytester) -> None:
    pytester.makeconftest("""
        import pytest

        @pytest.fixture(scope="session")
        def kafka_options():
            return {"topics": {"orders": 3}, "config": {"num.partitions": 2}}
    """)
    pytester.makepyfile("""
        def test_vain(kafka):
            kafka.produce("orders", "7", partition=2)
            kafka.records("orders", count=2, timeout=1)
    """)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(failed=1)
    # The traceback ends in the user's own line.
    result.stdout.fnmatch_lines(
        [
            '>       kafka.records("orders", count=2, timeout=1)',
            "E       jackdaw_kafka.JackdawTimeoutError: orders: 2 records not reached within *",
            "E         null: 7",
            "",
            "test_options_and_output.py:3: JackdawTimeoutError",
        ]
    )


def test_no_cluster_without_the_fixture(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        import sys

        def test_nothing():
            assert "jackdaw_kafka._process" not in sys.modules
    """)
    pytester.runpytest_subprocess().assert_outcomes(passed=1)
