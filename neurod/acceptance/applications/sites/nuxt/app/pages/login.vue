<script setup>
const { data: session } = useNuxtData("session");
const body = reactive({ user: "", password: "" });

async function signIn() {
  session.value = await $fetch("/api/session", { method: "POST", body });
  await navigateTo("/");
}
</script>

<template>
  <form @submit.prevent="signIn">
    <input v-model="body.user" name="user">
    <input v-model="body.password" name="password" type="password">
    <button>Continue</button>
  </form>
</template>
