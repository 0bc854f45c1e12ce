package jackdaw;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The JSON that {@code jackdaw start --attached} reads and writes, so that users don't inherit a
 * JSON library. All numbers in this protocol are integers.
 */
final class Json {
  private final String text;
  private int position;

  private Json(String text) {
    this.text = text;
  }

  /** Builds an object from alternating names and values, leaving out null values. */
  static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      if (namesAndValues[i + 1] != null) {
        object.put((String) namesAndValues[i], namesAndValues[i + 1]);
      }
    }
    return object;
  }

  static String format(Object value) {
    StringBuilder out = new StringBuilder();
    append(out, value);
    return out.toString();
  }

  private static void append(StringBuilder out, Object value) {
    String separator = "";
    if (value instanceof String string) {
      appendString(out, string);
    } else if (value instanceof Map<?, ?> map) {
      out.append('{');
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        appendString(out.append(separator), (String) entry.getKey());
        append(out.append(':'), entry.getValue());
        separator = ",";
      }
      out.append('}');
    } else if (value instanceof Collection<?> elements) {
      out.append('[');
      for (Object element : elements) {
        append(out.append(separator), element);
        separator = ",";
      }
      out.append(']');
    } else {
      out.append(value);
    }
  }

  private static void appendString(StringBuilder out, String string) {
    out.append('"');
    for (char character : string.toCharArray()) {
      if (character == '"' || character == '\\') {
        out.append('\\').append(character);
      } else if (character < ' ') {
        out.append(String.format("\\u%04x", (int) character));
      } else {
        out.append(character);
      }
    }
    out.append('"');
  }

  /** Parses an object without whitespace between its tokens, as Jackdaw writes it. */
  static Map<String, Object> parseObject(String line) {
    try {
      return new Json(line).readObject();
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new JackdawException("Expected JSON from Jackdaw, but got: " + line, e);
    }
  }

  @SuppressWarnings("unchecked")
  static Map<String, Object> asObject(Object value) {
    return (Map<String, Object>) value;
  }

  @SuppressWarnings("unchecked")
  static List<Map<String, Object>> asObjects(Object value) {
    return (List<Map<String, Object>>) value;
  }

  private Object readValue() {
    if (skip("null")) {
      return null;
    } else if (skip("true")) {
      return true;
    } else if (skip("false")) {
      return false;
    }
    return switch (text.charAt(position)) {
      case '{' -> readObject();
      case '[' -> readArray();
      case '"' -> readString();
      default -> readNumber();
    };
  }

  private Map<String, Object> readObject() {
    Map<String, Object> object = new LinkedHashMap<>();
    expect("{");
    while (!skip("}")) {
      expect(object.isEmpty() ? "" : ",");
      String name = readString();
      expect(":");
      object.put(name, readValue());
    }
    return object;
  }

  private List<Object> readArray() {
    List<Object> elements = new ArrayList<>();
    expect("[");
    while (!skip("]")) {
      expect(elements.isEmpty() ? "" : ",");
      elements.add(readValue());
    }
    return elements;
  }

  private String readString() {
    StringBuilder string = new StringBuilder();
    expect("\"");
    for (char next = text.charAt(position++); next != '"'; next = text.charAt(position++)) {
      string.append(next == '\\' ? readEscape() : next);
    }
    return string.toString();
  }

  private char readEscape() {
    char letter = text.charAt(position++);
    if (letter != 'u') {
      return "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(letter));
    }
    position += 4;
    return (char) Integer.parseInt(text, position - 4, position, 16);
  }

  private Long readNumber() {
    int start = position;
    while (",]}".indexOf(text.charAt(position)) < 0) {
      position++;
    }
    return Long.valueOf(text.substring(start, position));
  }

  private boolean skip(String token) {
    boolean found = text.startsWith(token, position);
    position += found ? token.length() : 0;
    return found;
  }

  private void expect(String token) {
    if (!skip(token)) {
      throw new IllegalArgumentException("expected " + token + " at position " + position);
    }
  }
}
