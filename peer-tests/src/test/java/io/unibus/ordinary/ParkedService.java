package io.unibus.ordinary;

import java.util.List;

/**
 * One line of the file {@code parked.tsv} in the fixture of a release: a service whose jobs wait for the signal {@code go}, and what
 * each must give. It repeats its {@link Expectation}, which may have changed since.
 *
 * @param name also names the directory of its {@link World}
 * @param jobs the ids, in the order of the jobs' numbers
 * @param result in which {@code #} stands for the job's number
 */
record ParkedService(
        Language language,
        String room,
        String name,
        String handler,
        int slots,
        boolean parksAtOnce,
        List<String> jobs,
        String result,
        List<String> effects,
        int leastAttempts,
        int mostAttempts) {
    static final String FILE = "parked.tsv";

    static ParkedService parse(String line) {
        String[] fields = line.split("\t", -1);
        return new ParkedService(
                Language.valueOf(fields[0]),
                fields[1],
                fields[2],
                fields[3],
                Integer.parseInt(fields[4]),
                Boolean.parseBoolean(fields[5]),
                list(fields[6]),
                fields[7],
                list(fields[8]),
                Integer.parseInt(fields[9]),
                Integer.parseInt(fields[10]));
    }

    private static List<String> list(String field) {
        return field.isEmpty() ? List.of() : List.of(field.split(",", -1));
    }

    String toLine() {
        return String.join(
                "\t",
                language.name(),
                room,
                name,
                handler,
                String.valueOf(slots),
                String.valueOf(parksAtOnce),
                String.join(",", jobs),
                result,
                String.join(",", effects),
                String.valueOf(leastAttempts),
                String.valueOf(mostAttempts));
    }

    void startOn(WorkerProcess worker) {
        worker.work(name, room, handler, slots, parksAtOnce);
    }
}
