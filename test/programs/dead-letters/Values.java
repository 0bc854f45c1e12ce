/** Prints the partition and the value of each committed record. Arguments: BOOTSTRAP TOPIC. */
public class Values {
  public static void main(String[] args) {
    DeadLetters.bootstrap = args[0];
    var lines = new StringBuilder();
    for (var record : DeadLetters.read(args[1])) lines.append(record.partition() + " " + new String(record.value()) + "\n");
    System.out.print(lines);
  }
}
