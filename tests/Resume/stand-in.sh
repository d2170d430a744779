#!/usr/bin/env bash
# Stands in for a suite's script, for the benchmarks or for dotnet. Notes its start in $STAND_INS, and does what NAME.does there says.
case $0 in
    */dotnet) name=dotnet ;;
    */Coterie.Bench) name=Bench.$1 ;;
    */seaweed.py) name=Bench.upload ;;
    *) name="$(basename "${0%/*}")${1:+.$1}" ;;
esac

echo "$name" >>"${STAND_INS:?}/started"
does=pass
if [[ -f $STAND_INS/$name.does ]]; then does="$(<"$STAND_INS/$name.does")"; fi
case $does in
    crash) exit 134 ;;
    fail) echo "[passed] 0 another test"; echo "[failed] 0 $name"; exit 1 ;;
    skip) echo "[skipped] 0 $name -- it was told to"; exit ;;
    skip-one) echo "[skipped] 0 $name -- it was told to" ;;
    undo) echo more >>code.cs; git checkout --quiet code.cs ;;
    miss) echo "aim missed: a figure" ;;
    stale) echo "stale seed: a test" ;;
    edit) echo more >>code.cs ;;
esac

if [[ $name == dotnet ]]; then
    while [[ $1 != -result-junit ]]; do shift; done
    echo '<testcase name="a test" classname="test" time="0"></testcase>' >"$2"
else
    echo "[passed] 0 $name"
fi

if [[ $does == wait ]]; then
    : >"$STAND_INS/waiting"
    exec sleep infinity
fi
