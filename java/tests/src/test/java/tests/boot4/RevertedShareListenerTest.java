package tests.boot4;

import jackdaw.JackdawTest;
import jackdaw.Reset;

@JackdawTest(topics = "orders", reset = Reset.REVERT)
class RevertedShareListenerTest extends ShareListenerTest {}
