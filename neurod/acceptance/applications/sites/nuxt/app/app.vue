<script setup>
useHead({ title: "Blog", link: [{ rel: "stylesheet", href: "/style.css" }] });
const { data: session } = await useFetch("/api/session", { key: "session" });

async function signOut() {
  session.value = await $fetch("/api/session", { method: "DELETE" });
}
</script>

<template>
  <nav>
    <NuxtLink v-for="id in 4" :key="id" :to="`/posts/${id}`">Post {{ id }}</NuxtLink>
    <p v-if="session.user">{{ session.user }} <button @click="signOut">Sign out</button></p>
    <NuxtLink v-else to="/login">Sign in</NuxtLink>
  </nav>
  <NuxtPage />
</template>
